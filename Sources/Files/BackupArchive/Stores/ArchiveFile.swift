import BlockingIO
import Glibc

/// An open file, closed with its last reference. All methods block.
final class ArchiveFile: Sendable {
    private let descriptor: Int32
    private let path: String

    /// Replaces a file that exists.
    init(creating path: String) throws {
        let descriptor = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0o600)
        guard descriptor >= 0 else { throw Self.failure("create", path) }
        (self.descriptor, self.path) = (descriptor, path)
    }

    /// - Returns: nil if the file does not exist.
    init?(reading path: String) throws {
        // Without O_NONBLOCK, a FIFO in an object's place would block forever.
        let descriptor = open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC)
        if descriptor < 0, errno == ENOENT { return nil }
        guard descriptor >= 0 else { throw Self.failure("open", path) }
        (self.descriptor, self.path) = (descriptor, path)
    }

    deinit { close(self.descriptor) }

    /// - Returns: nil if the file is larger than `bytesMax`.
    func read(bytesMax: Int) throws -> [UInt8]? {
        let size = Int(lseek(self.descriptor, 0, SEEK_END))
        // A FIFO in an object's place has no end to seek.
        if size < 0, errno == ESPIPE { return [] }
        guard size >= 0 else { throw Self.failure("read", self.path) }
        guard size <= bytesMax else { return nil }
        // The next scrub must read the disk, and a large archive must not push the shards out of the cache.
        defer { posix_fadvise(self.descriptor, 0, 0, POSIX_FADV_DONTNEED) }
        do {
            return try FileIO.read(size, from: self.descriptor, at: 0)
        } catch {
            throw Self.failure("read", self.path, code: error.code)
        }
    }

    func append(_ bytes: [UInt8]) throws {
        do {
            try FileIO.write(bytes, to: self.descriptor)
        } catch {
            throw Self.failure("write", self.path, code: error.code)
        }
    }

    /// Appends the last bytes and syncs the file.
    func finish(with bytes: [UInt8] = []) throws {
        try self.append(bytes)
        do { try FileIO.sync(self.descriptor) } catch { throw Self.failure("sync", self.path, code: error.code) }
    }

    static func syncFolder(_ path: String) throws {
        do {
            try FileIO.syncDirectory(path)
        } catch {
            // Some network file systems cannot sync a folder, and say so with EINVAL.
            guard error != SystemError("fsync", code: EINVAL) else { return }
            throw Self.failure(error.operation == "open" ? "open" : "sync", path, code: error.code)
        }
    }

    static func failure(_ action: String, _ path: String, code: Int32 = errno) -> ArchiveError {
        // The cause comes first, because the paths of objects are long.
        .unavailable("\(String(cString: strerror(code))): cannot \(action) \(path)")
    }
}
