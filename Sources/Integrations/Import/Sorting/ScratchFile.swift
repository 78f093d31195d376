import BlockingIO
import Foundation

/// A temporary file without a name, so that nothing of an export stays on the disk after the process ends.
package final class ScratchFile: Sendable {
    private let descriptor: Int32
    private let folder: String

    package init() throws(ImportFailure) {
        let folder = ProcessInfo.processInfo.environment["TMPDIR"].flatMap { $0.isEmpty ? nil : $0 } ?? "/tmp"
        var template = Array((folder + "/roost-import-XXXXXX").utf8CString)
        let descriptor = mkstemp(&template)
        guard descriptor >= 0 else { throw Self.failure(errno, in: folder) }
        unlink(template)
        self.descriptor = descriptor
        self.folder = folder
    }

    deinit { close(self.descriptor) }

    package func append(_ bytes: UnsafeRawBufferPointer) throws(ImportFailure) {
        do { try FileIO.write(bytes, to: self.descriptor) } catch { throw Self.failure(error.code, in: self.folder) }
    }

    package func read(_ range: Range<Int>) throws(ImportFailure) -> [UInt8] {
        do throws(SystemError) {
            let bytes = try FileIO.read(range.count, from: self.descriptor, at: range.lowerBound)
            guard bytes.count == range.count else { throw SystemError("read", code: EIO) }
            return bytes
        } catch {
            throw Self.failure(error.code, in: self.folder)
        }
    }

    private static func failure(_ code: Int32, in folder: String) -> ImportFailure {
        let cause = String(cString: strerror(code))
        return ImportFailure("cannot use a temporary file in \(folder): \(cause); set TMPDIR to another folder")
    }
}
