import Foundation
import Gateway
import Logging
import RouteKit
import Synchronization
import SystemPackage

/// The destination of `--access-log`. It follows its path: when log rotation moves or deletes the file, it makes a new one.
final class AccessLogFile: Sendable {
    private struct State {
        var descriptor: Int32
        var isFailing = false
        /// The last write ended in the middle of a line.
        var isTorn = false
    }

    /// nil for standard output.
    private let path: String?
    private let logger: Logger
    private let state: Mutex<State>

    /// - Parameter destination: a path or `stdout`; nil for no access log.
    static func open(_ destination: String?, logger: Logger) throws -> AccessLog? {
        guard let destination else { return nil }
        do {
            let file = try AccessLogFile(path: destination == "stdout" ? nil : destination, logger: logger)
            return AccessLog { file.append($0) }
        } catch {
            throw UsageError("--access-log: cannot open \(destination): \(error)")
        }
    }

    private init(path: String?, logger: Logger) throws {
        self.path = path
        self.logger = logger
        self.state = Mutex(State(descriptor: try path.map(Self.descriptor(of:)) ?? STDOUT_FILENO))
    }

    private static func descriptor(of path: String) throws -> Int32 {
        // Without O_NONBLOCK, opening a named pipe waits for a reader. Writes may block.
        let descriptor = Glibc.open(path, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC | O_NONBLOCK, 0o600)
        guard descriptor >= 0 else { throw Errno(rawValue: errno) }
        _ = fcntl(descriptor, F_SETFL, O_APPEND)
        return descriptor
    }

    /// - Returns: how many of the bytes were written.
    private func append(_ lines: [UInt8]) -> Int {
        self.state.withLock { state in
            var written = 0
            do {
                try self.followRotation(&state)
                if state.isTorn {
                    _ = try Self.write([UInt8(ascii: "\n")], to: state.descriptor)
                    state.isTorn = false
                }
                while written < lines.count {
                    written += try Self.write(lines[written...], to: state.descriptor)
                    state.isTorn = written > 0 && lines[written - 1] != UInt8(ascii: "\n")
                }
                if state.isFailing { self.logger.notice("Writing the access log again") }
                state.isFailing = false
            } catch {
                if !state.isFailing {
                    self.logger.error(
                        "Cannot write the access log",
                        metadata: ["file": "\(self.path ?? "stdout")", "error": "\(error)"])
                }
                state.isFailing = true
            }
            return written
        }
    }

    /// Opens the path again for each batch, which is at most twenty times a second.
    private func followRotation(_ state: inout State) throws {
        guard let path else { return }
        do {
            let descriptor = try Self.descriptor(of: path)
            close(state.descriptor)
            state.descriptor = descriptor
        } catch Errno.tooManyOpenFiles, Errno.tooManyOpenFilesInSystem {
            // Out of descriptors: the open file will do.
            return
        }
    }

    private static func write(_ bytes: ArraySlice<UInt8>, to descriptor: Int32) throws -> Int {
        try bytes.withUnsafeBytes { try FileDescriptor(rawValue: descriptor).write($0) }
    }
}
