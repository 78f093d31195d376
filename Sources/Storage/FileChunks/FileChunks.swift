import ClusterModel
import Logging
import Synchronization
import ThreadPools

/// The chunks of files on this node's disk, by shard and SHA-256 (`ChunkFolder` has the layout).
///
/// What blocks runs on threads of its own: one that writes and removes, so that nothing else has to order the two, and some
/// that read. Any thread may call.
package final class FileChunks: Sendable {
    struct Arrival: Sendable {
        let bytes: [UInt8]
        let digest: Digest
        let shard: ShardID
        let complete: @Sendable (Result<Digest, ChunkError>) -> Void
    }

    struct State {
        var arrivals: [Arrival] = []
        var tally = ChunkTally()
        /// By shard, the first part whose chunks from before the start are not in the tally yet.
        var uncounted: [ShardID: UInt8] = [:]
        var rewritten: RewrittenChunks = RewrittenChunks()
    }

    let folder: ChunkFolder
    let writer = ThreadPool(name: "files-write", threadsMax: 1)
    let readers = ThreadPool(name: "files-read", threadsMax: 3)
    let state = Mutex(State())
    let logger: Logger

    /// Opens the store and makes its folders; blocks for a moment.
    ///
    /// - Parameters:
    ///   - chunkBytesMax: of any chunk; a longer file is none.
    ///   - reservedBytes: that chunks leave free on the volume; nil for a twentieth of it, at most 1 GiB.
    ///   - fault: what the next write fails with, for tests.
    package init(
        directory: String, chunkBytesMax: Int, reservedBytes: UInt64? = nil, logger: Logger,
        fault: @escaping @Sendable () -> ChunkError? = { nil }
    ) throws(ChunkError) {
        self.folder = ChunkFolder(
            directory: directory, chunkBytesMax: chunkBytesMax, reservedBytes: reservedBytes, fault: fault)
        self.logger = logger
        try self.folder.open()
        let shards = try self.folder.shards()
        self.state.withLock { $0.uncounted = Dictionary(shards.map { ($0, 0) }) { first, _ in first } }
        self.continueCounting()
    }

    /// Ends when what was begun is done.
    package func close() async {
        _ = await self.finish(self.writer) { () throws(ChunkError) in }
        self.writer.stop()
        self.readers.stop()
    }

    /// What is held, and what was found rotten since the start.
    package var tally: ChunkTally { self.state.withLock { $0.tally } }

    // MARK: Chunks

    /// The name of a chunk. Hashing takes a millisecond, in which callers' event loops have others to serve.
    package func digest(of bytes: [UInt8]) async throws(ChunkError) -> Digest {
        try await self.finish(self.readers) { () throws(ChunkError) in Digest(of: bytes) }.get()
    }

    /// Keeps a chunk. One that is there is written anew, which also makes it young again.
    ///
    /// - Parameters:
    ///   - known: the digest of these very bytes, where the caller has it.
    ///   - complete: runs once, when the chunk and its name would survive a power loss.
    package func put(
        _ bytes: [UInt8], _ known: Digest? = nil, of shard: ShardID,
        _ complete: @escaping @Sendable (Result<Digest, ChunkError>) -> Void
    ) {
        precondition(bytes.count <= self.folder.chunkBytesMax, "a chunk of \(bytes.count) bytes")
        let isTaken = self.readers.submit {
            let arrival = Arrival(bytes: bytes, digest: known ?? Digest(of: bytes), shard: shard, complete: complete)
            self.folder.sums.note(bytes, arrival.digest)
            let isFirst = self.state.withLock { state in
                state.arrivals.append(arrival)
                return state.arrivals.count == 1
            }
            if isFirst, !self.writer.submit({ self.writeArrivals() }) { self.refuseArrivals() }
        }
        if !isTaken { complete(.failure(.stopped)) }
    }

    package func put(
        _ bytes: [UInt8], _ known: Digest? = nil, of shard: ShardID
    ) async throws(ChunkError) -> Digest {
        let result = await withCheckedContinuation { continuation in
            self.put(bytes, known, of: shard) { continuation.resume(returning: $0) }
        }
        return try result.get()
    }

    /// The bytes of a chunk that match its name; nil for a missing one. A rotten one is set aside and missing from then on.
    package func get(
        _ digest: Digest, of shard: ShardID, _ complete: @escaping @Sendable (Result<[UInt8]?, ChunkError>) -> Void
    ) {
        let respond: @Sendable (Result<ChunkFinding, ChunkError>) -> Void = { finding in
            switch finding {
            case .failure(let error): complete(.failure(error))
            case .success(.missing): complete(.success(nil))
            case .success(.sound(let bytes)): complete(.success(bytes))
            case .success(.rotten):
                // The caller's repair could otherwise replace the file first, and the damage would go unreported.
                self.run(self.writer, complete) { () throws(ChunkError) -> [UInt8]? in
                    self.setAside(digest, of: shard)
                    return nil
                }
            }
        }
        self.run(self.readers, respond) { () throws(ChunkError) in try self.folder.read(digest, of: shard) }
    }

    package func get(_ digest: Digest, of shard: ShardID) async throws(ChunkError) -> [UInt8]? {
        let result = await withCheckedContinuation { continuation in
            self.get(digest, of: shard) { continuation.resume(returning: $0) }
        }
        return try result.get()
    }

    /// Which of some chunks have a file of the right size. Their bytes are not read.
    package func has(
        _ chunks: [(digest: Digest, size: Int)], of shard: ShardID,
        _ complete: @escaping @Sendable (Result<[Bool], ChunkError>) -> Void
    ) {
        self.run(self.readers, complete) { () throws(ChunkError) in
            chunks.map { self.folder.size(of: $0.digest, of: shard) == $0.size }
        }
    }

    package func has(
        _ chunks: [(digest: Digest, size: Int)], of shard: ShardID
    ) async throws(ChunkError) -> [Bool] {
        let result = await withCheckedContinuation { continuation in
            self.has(chunks, of: shard) { continuation.resume(returning: $0) }
        }
        return try result.get()
    }

    /// - Parameter time: a chunk that was written later stays.
    package func remove(
        _ digests: [Digest], of shard: ShardID, writtenBefore time: Timestamp? = nil
    ) async throws(ChunkError) {
        try await self.finish(self.writer) { () throws(ChunkError) in
            for digest in digests {
                guard let size = try self.folder.remove(digest, of: shard, writtenBefore: time) else { continue }
                self.tell(digest, of: shard) { $0.remove(bytes: size) }
            }
        }.get()
    }

    /// Removes a chunk of a file that was just deleted, unless another upload may have written it too.
    ///
    /// - Returns: whether it was removed.
    package func reclaim(
        _ digest: Digest, of shard: ShardID, writtenBefore time: Timestamp
    ) async throws(ChunkError) -> Bool {
        try await self.finish(self.writer) { () throws(ChunkError) in
            guard !self.state.withLock({ $0.rewritten.mayContain(digest, at: .now) }),
                let size = try self.folder.remove(digest, of: shard, writtenBefore: time)
            else { return false }
            self.tell(digest, of: shard) { $0.remove(bytes: size) }
            return true
        }.get()
    }

    // MARK: Shards

    /// Shards that have a folder.
    package func shards() async throws(ChunkError) -> [ShardID] {
        try await self.finish(self.readers) { () throws(ChunkError) in try self.folder.shards() }.get()
    }

    /// The bytes with which the hashes of a shard's chunks begin, in order.
    package func parts(of shard: ShardID) async throws(ChunkError) -> [UInt8] {
        try await self.finish(self.readers) { () throws(ChunkError) in try self.folder.parts(of: shard) }.get()
    }

    /// The chunks of a shard whose hash begins with the byte `part`, in order.
    package func chunks(of shard: ShardID, part: UInt8) async throws(ChunkError) -> [HeldChunk] {
        try await self.finish(self.readers) { () throws(ChunkError) in try self.folder.chunks(of: shard, part) }.get()
    }

    /// Removes what is left of a shard's folder when it has no chunks.
    ///
    /// - Returns: false when there are some.
    package func removeFolder(of shard: ShardID) async throws(ChunkError) -> Bool {
        try await self.finish(self.writer) { () throws(ChunkError) in self.folder.removeFolders(of: shard) }.get()
    }
}

// MARK: - Threads

extension FileChunks {
    private func run<Value: Sendable>(
        _ threads: ThreadPool<Void>, _ complete: @escaping @Sendable (Result<Value, ChunkError>) -> Void,
        _ work: @escaping @Sendable () throws(ChunkError) -> Value
    ) {
        let isTaken = threads.submit { complete(Result { () throws(ChunkError) in try work() }) }
        if !isTaken { complete(.failure(.stopped)) }
    }

    private func finish<Value: Sendable>(
        _ threads: ThreadPool<Void>, _ work: @escaping @Sendable () throws(ChunkError) -> Value
    ) async -> Result<Value, ChunkError> {
        await withCheckedContinuation { continuation in
            self.run(threads, { continuation.resume(returning: $0) }, work)
        }
    }
}

/// How much a store holds.
package struct ChunkTally: Sendable, Hashable {
    package var chunks = 0
    package var bytes = 0
    /// Chunks that were not what their names said, since the start.
    package var rotten = 0

    mutating func add(bytes: Int, insteadOf old: Int?) {
        self.chunks += old == nil ? 1 : 0
        self.bytes += bytes - (old ?? 0)
    }

    mutating func remove(bytes: Int) {
        self.chunks -= 1
        self.bytes -= bytes
    }
}

extension FileChunks {
    /// The part of a volume that chunks leave to messages.
    package static func bytesLeftFree(of volume: UInt64) -> UInt64 { min(1 << 30, volume / 20) }
}
