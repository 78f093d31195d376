import ChatModel
import ClusterModel
import Foundation

/// The chunks that an unfinished verification has found good, so that the next run need not read them again.
///
/// It is a folder next to the temporary ones, with a list of SHA-256 values for each shard.
package final class VerifyJournal: Sendable {
    /// When the earlier run began; nil if there was none.
    package let earlierStart: Timestamp?
    private let path: String
    private let lock: Int32

    /// Less than a day, so that a daily job always reads everything.
    private static let lifetimeMilliseconds: Int64 = 12 * 3_600_000
    private static let digestBytes = 32

    /// - Parameter archive: tells this archive from its copies.
    /// - Returns: nil if the folder cannot be had, for example because another verification uses it.
    package init?(of cluster: ClusterID, in archive: String, now: Timestamp) throws {
        let id = Hexadecimal.text(StableHash.of(Array("\(geteuid()) \(cluster) \(archive)".utf8)))
        let path = "\(ScratchFolder.parent)/roost-verified-\(id)"
        guard mkdir(path, 0o700) == 0 || errno == EEXIST else { return nil }
        let lock = open(path, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC)
        guard lock >= 0 else { return nil }
        // Anybody can guess the name, and create the folder first.
        var status = stat()
        guard fstat(lock, &status) == 0, status.st_uid == geteuid(), status.st_mode & 0o077 == 0,
            flock(lock, LOCK_EX | LOCK_NB) == 0
        else {
            close(lock)
            return nil
        }
        let start = FileManager.default.contents(atPath: path + "/start").flatMap { try? Timestamp(encoded: Array($0)) }
        let isRecent = start.map { $0 <= now && now < $0.advanced(byMilliseconds: Self.lifetimeMilliseconds) } ?? false
        self.earlierStart = isRecent ? start : nil
        self.path = path
        self.lock = lock
        guard !isRecent else { return }
        for name in try FileManager.default.contentsOfDirectory(atPath: path) {
            try FileManager.default.removeItem(atPath: "\(path)/\(name)")
        }
        try Data(now.encoded).write(to: URL(fileURLWithPath: path + "/start"))
    }

    deinit { close(self.lock) }

    /// Call it when the verification has a result, good or bad.
    func remove() throws { try FileManager.default.removeItem(atPath: self.path) }

    func chunks(of shard: ShardID) throws -> some ChunkTarget {
        let path = "\(self.path)/\(shard.rawValue)"
        let bytes = Array(FileManager.default.contents(atPath: path) ?? Data())
        // A torn write costs the entries after it, and cannot make up a digest.
        let digests = try stride(from: Self.digestBytes, through: bytes.count, by: Self.digestBytes).map {
            try Digest(encoded: Array(bytes[$0 - Self.digestBytes..<$0]))
        }
        return GoodChunks(path: path, earlier: Set(digests))
    }
}

private struct GoodChunks: ChunkTarget {
    let path: String
    let earlier: Set<Digest>

    func holds(_ chunk: FileChunk, of shard: ShardID) -> Bool { self.earlier.contains(chunk.digest) }

    func store(_ bytes: [UInt8], as chunk: FileChunk, of shard: ShardID) throws {
        let (file, entry) = (open(self.path, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0o600), chunk.digest.encoded)
        defer { if file >= 0 { close(file) } }
        guard file >= 0, write(file, entry, entry.count) >= 0 else {
            throw RestoreFailure.folder("cannot write \(self.path): \(String(cString: strerror(errno))); set TMPDIR")
        }
    }
}
