import ChatService
import ClientProtocol
import Synchronization

/// Keeps a node that has missed a rotation from refusing what the others have signed since.
///
/// A client forgets a token that is refused, so a node that cannot tell responds with `not_ready`.
package final class KeyWatch: Sendable {
    private struct Question {
        let known: String
        let askedAt: Duration
        let answer: Task<String?, Never>
    }

    /// Strangers' tokens must cost the directory next to nothing, so they share one question for this long.
    private static let sharedTime = Duration.milliseconds(250)
    private static let catchUpTime = Duration.seconds(2)

    private let runtime: any Runtime
    private let known: @Sendable () -> String
    private let newest: @Sendable () async -> String?
    private let last = Mutex<Question?>(nil)

    /// - Parameters:
    ///   - known: the id of this node's newest keys.
    ///   - newest: that of the directory's leader; nil if it cannot be asked.
    init(runtime: any Runtime, known: @escaping @Sendable () -> String, newest: @escaping @Sendable () async -> String?)
    {
        self.runtime = runtime
        self.known = known
        self.newest = newest
    }

    /// - Parameter verify: returns nil for a signature that this node's keys do not accept.
    /// - Returns: nil only if the cluster's newest keys do not accept it either.
    package func verifying<Value>(_ verify: () async throws -> Value?) async throws -> Value? {
        let deadline: Duration = self.runtime.uptime + Self.catchUpTime
        while true {
            let known: String = self.known()
            if let value = try await verify() { return value }
            guard let newest = await self.question(knowing: known).value else { throw Problem(ProblemCode.notReady) }
            guard newest != known else { return nil }
            repeat {
                guard self.runtime.uptime < deadline else { throw Problem(ProblemCode.notReady) }
                try await self.runtime.sleep(for: .milliseconds(20))
            } while self.known() == known
        }
    }

    private func question(knowing known: String) -> Task<String?, Never> {
        let now: Duration = self.runtime.uptime
        return self.last.withLock { last in
            if let last, last.known == known, last.askedAt + Self.sharedTime > now { return last.answer }
            let answer = Task<String?, Never>(executorPreference: self.runtime.executor) { await self.newest() }
            last = Question(known: known, askedAt: now, answer: answer)
            return answer
        }
    }
}
