import BlockingIO
import Glibc

/// Small files that must be there whole or not at all after a crash.
package enum DurableFile {
    /// Writes beside, fsyncs, renames over `path`, fsyncs the directory. Mode 0600.
    package static func replace(_ path: String, with bytes: [UInt8]) throws(SystemError) {
        let temporary = path + ".new"
        let file = open(temporary, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0o600)
        guard file >= 0 else { throw SystemError("open") }
        do {
            try FileIO.write(bytes, to: file)
            try FileIO.sync(file)
        } catch {
            close(file)
            throw error
        }
        guard close(file) == 0 else { throw SystemError("close") }
        guard rename(temporary, path) == 0 else { throw SystemError("rename") }
        do {
            try FileIO.syncDirectory(FileIO.parent(of: path))
        } catch {
            throw SystemError("\(error.operation) directory", code: error.code)
        }
    }
}
