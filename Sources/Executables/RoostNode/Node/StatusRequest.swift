import AdminAPI
import ChatService
import Foundation
import Gateway
import JSON
import Logging
import Routing

/// `roost node status` as the running node sees it: a named pipe in its data directory, into which it writes the status.
///
/// A pipe needs no space, so this works on a full disk.
package struct StatusRequest: Sendable {
    let path: String

    package init(dataDirectory: String, name: String = "status-request") { self.path = "\(dataDirectory)/\(name)" }

    var isPending: Bool { access(self.path, F_OK) == 0 }

    /// The command's side.
    ///
    /// - Returns: nil if no node answers in time.
    package func ask(within time: Duration) async throws -> Data? {
        // An interrupted command leaves its pipe behind.
        unlink(self.path)
        guard mkfifo(self.path, 0o600) == 0 else { throw self.failure }
        defer { unlink(self.path) }
        let pipe: Int32 = open(self.path, O_RDONLY | O_NONBLOCK)
        guard pipe >= 0 else { throw self.failure }
        defer { close(pipe) }
        let deadline: ContinuousClock.Instant = .now + time
        var answer = Data()
        var buffer: [UInt8] = Array(repeating: 0, count: 65_536)
        while .now < deadline {
            let count: Int = read(pipe, &buffer, buffer.count)
            if count == 0, !answer.isEmpty { return answer }
            if count > 0 { answer += buffer[..<count] } else { try await Task.sleep(for: .milliseconds(10)) }
        }
        return nil
    }

    /// The node's side, until the task is cancelled.
    func answerAll(logger: Logger, with status: () async throws -> [UInt8]) async {
        while (try? await PollTimer.wait(every: .seconds(1))) != nil {
            guard self.isPending else { continue }
            do {
                try await self.answer(with: status)
            } catch {
                logger.warning("Cannot answer 'roost node status' or 'roost doctor'", metadata: ["error": "\(error)"])
            }
        }
    }

    /// It gives up on a command that has stopped reading.
    private func answer(with status: () async throws -> [UInt8]) async throws {
        let pipe: Int32 = open(self.path, O_WRONLY | O_NONBLOCK | O_NOFOLLOW | O_CLOEXEC)
        // Without a reader, the command has not opened the pipe yet, or was interrupted.
        guard pipe >= 0 else { return }
        defer { close(pipe) }
        unlink(self.path)
        var rest: ArraySlice<UInt8> = try await status()[...]
        for _ in 0..<1_000 where !rest.isEmpty {
            let count: Int = rest.withUnsafeBytes { write(pipe, $0.baseAddress, $0.count) }
            guard count > 0 || errno == EAGAIN else { throw self.failure }
            if count > 0 { rest = rest.dropFirst(count) } else { try await Task.sleep(for: .milliseconds(10)) }
        }
    }

    private var failure: NodeFailure { NodeFailure("\(self.path): \(String(cString: strerror(errno)))") }
}

extension NodeService {
    /// Until the task is cancelled.
    func answerStatusRequests(dataDirectory: String, logger: Logger) async {
        await StatusRequest(dataDirectory: dataDirectory).answerAll(logger: logger) {
            var json = JSONWriter()
            json.cluster(await self.clusterStatus())
            return json.bytes
        }
    }
}
