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
        return try [UInt8](unsafeUninitializedCapacity: size) { buffer, count in
            while count < size {
                let got = pread(self.descriptor, buffer.baseAddress! + count, size - count, count)
                if got < 0, errno == EINTR { continue }
                guard got >= 0 else { throw Self.failure("read", self.path) }
                if got == 0 { return }
                count += got
            }
        }
    }

    func append(_ bytes: [UInt8]) throws {
        var count = 0
        while count < bytes.count {
            let taken = bytes.withUnsafeBytes { write(self.descriptor, $0.baseAddress! + count, $0.count - count) }
            if taken < 0, errno == EINTR { continue }
            guard taken > 0 else { throw Self.failure("write", self.path) }
            count += taken
        }
    }

    /// Appends the last bytes and syncs the file.
    func finish(with bytes: [UInt8] = []) throws {
        try self.append(bytes)
        guard fsync(self.descriptor) == 0 else { throw Self.failure("sync", self.path) }
    }

    static func syncFolder(_ path: String) throws {
        let folder = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
        guard folder >= 0 else { throw Self.failure("open", path) }
        defer { close(folder) }
        // Some network file systems cannot sync a folder, and say so with EINVAL.
        guard fsync(folder) == 0 || errno == EINVAL else { throw Self.failure("sync", path) }
    }

    static func failure(_ action: String, _ path: String, code: Int32 = errno) -> ArchiveError {
        // The cause comes first, because the paths of objects are long.
        .unavailable("\(String(cString: strerror(code))): cannot \(action) \(path)")
    }
}
