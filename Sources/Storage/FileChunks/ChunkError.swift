import BlockingIO
import Glibc

/// Why the disk did not do what was asked for a chunk.
package enum ChunkError: Error, Hashable, Sendable, CustomStringConvertible {
    /// No space, or no quota. What was there stays readable.
    case diskFull
    case failed(operation: String, code: Int32)
    /// The store is shut.
    case stopped

    init(_ operation: String, _ code: Int32 = errno) {
        self = code == ENOSPC || code == EDQUOT ? .diskFull : .failed(operation: operation, code: code)
    }

    init(_ error: SystemError) { self.init(error.operation, error.code) }

    package var description: String {
        switch self {
        case .diskFull: "the disk is full"
        case .failed(let operation, let code): "\(operation): \(String(cString: strerror(code)))"
        case .stopped: "the file store is shut down"
        }
    }
}
