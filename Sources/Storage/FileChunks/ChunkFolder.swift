import BlockingIO
import ClusterModel
import Failpoints
import Glibc

/// The files of a store of chunks.
///
///     0007/3f/3f8a…      a chunk of shard 7, named by its SHA-256
///     incoming/12        a chunk that is being written; whatever is here at a start is removed
///     rotten/0007-3f8a…  a chunk whose bytes had changed, kept for a look
///
/// Every call blocks on the disk. Writing and removing are for one thread; reading is for any.
struct ChunkFolder: Sendable {
    let directory: String
    /// Of any chunk: a longer file is none.
    let chunkBytesMax: Int
    /// Bytes of the volume that chunks leave free; nil for a twentieth of it, at most 1 GiB.
    let reservedBytes: UInt64?
    /// What the next write fails with, for tests.
    let fault: @Sendable () -> ChunkError?
    let sums = ChunkSums()

    private var incoming: String { "\(self.directory)/incoming" }
    private var rotten: String { "\(self.directory)/rotten" }
    /// More are not worth their space.
    private static let rottenCountMax = 64

    func folder(of shard: ShardID) -> String {
        let digits = String(shard.rawValue)
        return "\(self.directory)/\(String(repeating: "0", count: max(0, 4 - digits.count)))\(digits)"
    }

    func folder(of shard: ShardID, _ part: UInt8) -> String {
        "\(self.folder(of: shard))/\(Hexadecimal.text([part]))"
    }

    func path(_ digest: Digest, of shard: ShardID) -> String {
        "\(self.folder(of: shard, digest.part))/\(digest)"
    }

    /// Makes the folders and clears away what a stopped process was writing.
    func open() throws(ChunkError) {
        for folder in [self.directory, self.incoming, self.rotten] { try Self.make(folder) }
        for name in try Self.names(in: self.incoming) { try Self.remove("\(self.incoming)/\(name)") }
    }

    // MARK: Writing

    /// Writes a file beside and begins to send its bytes to the disk, so that the syncs of a batch wait for all of it at once.
    func write(_ bytes: [UInt8], as number: Int) throws(ChunkError) -> ChunkDraft {
        if let fault = self.fault() { throw fault }
        guard try self.hasRoom() else { throw .diskFull }
        let path = "\(self.incoming)/\(number)"
        let descriptor = Glibc.open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0o600)
        guard descriptor >= 0 else { throw ChunkError("open") }
        let draft = ChunkDraft(path: path, descriptor: descriptor)
        do {
            try FileIO.write(bytes, to: descriptor)
        } catch {
            self.discard(draft)
            throw ChunkError(error)
        }
        // Linux begins to write dirty pages that are said not to be needed. Only a hint, so it may fail.
        _ = posix_fadvise(descriptor, 0, 0, POSIX_FADV_DONTNEED)
        return draft
    }

    /// The log and the messages are on the same volume, and go on when files find no room any more.
    private func hasRoom() throws(ChunkError) -> Bool {
        var volume = statvfs()
        guard statvfs(self.directory, &volume) == 0 else { throw ChunkError("statvfs") }
        let reserved =
            self.reservedBytes ?? FileChunks.bytesLeftFree(of: UInt64(volume.f_blocks) * UInt64(volume.f_frsize))
        return UInt64(volume.f_bavail) * UInt64(volume.f_frsize) > reserved
    }

    /// The bytes are on the disk when this returns.
    func sync(_ draft: ChunkDraft) throws(ChunkError) {
        do { try FileIO.sync(draft.descriptor) } catch { throw ChunkError(error) }
    }

    func discard(_ draft: ChunkDraft) {
        close(draft.descriptor)
        unlink(draft.path)
    }

    /// Gives a draft its name, which is durable after `syncFolder`.
    ///
    /// - Returns: the size of the file that had the name; nil when there was none.
    func adopt(_ draft: ChunkDraft, as digest: Digest, of shard: ShardID) throws(ChunkError) -> Int? {
        close(draft.descriptor)
        let target = self.path(digest, of: shard)
        do throws(ChunkError) {
            try Self.make(self.folder(of: shard))
            try Self.make(self.folder(of: shard, digest.part))
            let size = Self.facts(target)?.size
            guard rename(draft.path, target) == 0 else { throw ChunkError("rename") }
            return size
        } catch {
            unlink(draft.path)
            throw error
        }
    }

    // MARK: Reading

    /// Reads a chunk and checks it against its name.
    func read(_ digest: Digest, of shard: ShardID) throws(ChunkError) -> ChunkFinding {
        let descriptor = Glibc.open(self.path(digest, of: shard), O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else {
            guard errno == ENOENT else { throw ChunkError("open") }
            return .missing
        }
        defer { close(descriptor) }
        do {
            // One byte more than the limit, so that a file that has grown does not match.
            let bytes = try FileIO.read(self.chunkBytesMax + 1, from: descriptor)
            return self.sums.matches(bytes, digest) ? .sound(bytes) : .rotten
        } catch {
            // An unreadable sector is as bad as a corrupt one.
            guard error.code == EIO else { throw ChunkError(error) }
            return .rotten
        }
    }

    func size(of digest: Digest, of shard: ShardID) -> Int? { Self.facts(self.path(digest, of: shard))?.size }

    func shards() throws(ChunkError) -> [ShardID] {
        try Self.names(in: self.directory).compactMap { UInt16($0).map { ShardID($0) } }.sorted()
    }

    /// The first bytes of the names that a shard's chunks have; there may be no chunk left with some of them.
    func parts(of shard: ShardID) throws(ChunkError) -> [UInt8] {
        try Self.names(in: self.folder(of: shard)).compactMap { UInt8($0, radix: 16) }.sorted()
    }

    /// The chunks of a shard whose names begin with `part`, in the order of their names.
    func chunks(of shard: ShardID, _ part: UInt8) throws(ChunkError) -> [HeldChunk] {
        let folder = self.folder(of: shard, part)
        return try Self.names(in: folder).sorted().compactMap { name in
            guard let digest = Digest(hexadecimal: name) else { return nil }
            guard let facts = Self.facts("\(folder)/\(name)") else { return nil }
            return HeldChunk(digest: digest, size: facts.size, writtenAt: facts.writtenAt)
        }
    }

    // MARK: Removing

    /// - Returns: its size; nil when it was not there or is newer than `time`.
    func remove(_ digest: Digest, of shard: ShardID, writtenBefore time: Timestamp?) throws(ChunkError) -> Int? {
        let path = self.path(digest, of: shard)
        guard let facts = Self.facts(path), time.map({ facts.writtenAt < $0 }) ?? true else { return nil }
        Failpoints.hit(.filesChunkRemove)
        try Self.remove(path)
        return facts.size
    }

    /// Takes a chunk whose bytes have changed out of the way.
    ///
    /// - Returns: its size; nil when the file is sound after all, or gone.
    func setAside(_ digest: Digest, of shard: ShardID) throws(ChunkError) -> Int? {
        // A sound one may have taken its place since somebody looked.
        guard case .rotten = try self.read(digest, of: shard) else { return nil }
        let path = self.path(digest, of: shard)
        let size = Self.facts(path)?.size ?? 0
        guard try Self.names(in: self.rotten).count < Self.rottenCountMax else {
            try Self.remove(path)
            return size
        }
        let digits = self.folder(of: shard).dropFirst(self.directory.count + 1)
        guard rename(path, "\(self.rotten)/\(digits)-\(digest)") == 0 else { throw ChunkError("rename") }
        return size
    }

    /// Removes the shard's folders that are empty.
    ///
    /// - Returns: whether none is left.
    func removeFolders(of shard: ShardID) -> Bool {
        for part in UInt8.min ... .max { rmdir(self.folder(of: shard, part)) }
        return rmdir(self.folder(of: shard)) == 0 || errno == ENOENT
    }
}

/// What a look at a chunk's file gives.
enum ChunkFinding {
    case missing
    case sound([UInt8])
    /// The file is there, and is not what its name says.
    case rotten
}

/// A chunk that has no name yet.
struct ChunkDraft {
    let path: String
    let descriptor: Int32
}

/// A chunk on the disk, by what its folder says of it.
package struct HeldChunk: Hashable, Sendable {
    package let digest: Digest
    package let size: Int
    package let writtenAt: Timestamp

    package init(digest: Digest, size: Int, writtenAt: Timestamp) {
        self.digest = digest
        self.size = size
        self.writtenAt = writtenAt
    }
}

extension Digest {
    /// The first byte, which names the folder.
    var part: UInt8 { UInt8(truncatingIfNeeded: self.first >> 56) }
}

// MARK: - Single files

extension ChunkFolder {
    static func syncFolder(_ path: String) throws(ChunkError) {
        do { try FileIO.syncDirectory(path) } catch { throw ChunkError(error) }
    }

    private static func make(_ path: String) throws(ChunkError) {
        do throws(SystemError) { try FileIO.makeDirectory(path) } catch { throw ChunkError(error) }
    }

    private static func remove(_ path: String) throws(ChunkError) {
        guard unlink(path) == 0 || errno == ENOENT else { throw ChunkError("unlink") }
    }

    private static func facts(_ path: String) -> (size: Int, writtenAt: Timestamp)? {
        var facts = stat()
        guard stat(path, &facts) == 0 else { return nil }
        let milliseconds = Int64(facts.st_mtim.tv_sec) * 1_000 + Int64(facts.st_mtim.tv_nsec) / 1_000_000
        return (Int(facts.st_size), Timestamp(milliseconds: milliseconds))
    }

    /// None for a folder that is not there.
    private static func names(in path: String) throws(ChunkError) -> [String] {
        do {
            return try FileIO.names(in: path)
        } catch {
            guard error.code == ENOENT else { throw ChunkError(error) }
            return []
        }
    }
}
