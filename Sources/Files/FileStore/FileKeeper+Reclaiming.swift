import ChatModel
import ChatService
import ClusterModel
import FileChunks
import Logging
import Synchronization

/// Tells the chunks of deleted files from those of uploads in flight. No file names either kind, but only the first
/// kind has been named before. Chunks are known by the first eight bytes of their hashes, as in `NamedChunks`.
struct DeletedChunks {
    /// When each chunk was first seen in a file. A chunk that was written again since then belongs to a new upload.
    private var namedSince: [UInt64: Timestamp] = [:]

    var count: Int { self.namedSince.count }

    /// - Parameter named: all that the shard's files named in a listing that began at `time`.
    /// - Returns: the chunks that only earlier listings named, each with the time when it was first seen.
    mutating func update(named: Set<UInt64>, at time: Timestamp) -> [UInt64: Timestamp] {
        for name in named where self.namedSince[name] == nil { self.namedSince[name] = time }
        return self.namedSince.filter { !named.contains($0.key) }
    }

    mutating func forget(_ names: some Sequence<UInt64>) {
        for name in names { self.namedSince[name] = nil }
    }
}

extension FileKeeper {
    /// Watches the files of all shards while the disk is almost full, and removes the chunks of those that are deleted.
    func reclaimWhileShort() async throws(CancellationError) {
        var watched: [ShardID: DeletedChunks] = [:]
        while self.settings.isShortOfSpace() {
            let shards = await self.catalogue.shardsKept()
            // All at once: a shard whose rows wait for space takes seconds to respond, and must not delay the others.
            watched = await withTaskGroup(of: (ShardID, DeletedChunks).self) { [watched] tasks in
                for shard in shards.keys {
                    tasks.addTask {
                        var chunks = watched[shard] ?? DeletedChunks()
                        // It throws only when cancelled, which the pause below reports.
                        try? await self.reclaim(in: shard, &chunks)
                        return (shard, chunks)
                    }
                }
                return await tasks.reduce(into: [:]) { $0[$1.0] = $1.1 }
            }
            // Listing many files takes time.
            let count = watched.values.reduce(0) { $0 + $1.count }
            let pause = self.settings.lookInterval + .seconds(min(count / 20_000, 60))
            guard (try? await Task.sleep(for: pause)) != nil else { throw CancellationError() }
        }
    }

    private func reclaim(in shard: ShardID, _ watched: inout DeletedChunks) async throws(CancellationError) {
        let time = self.now()
        guard let named = try await self.named(in: shard, .local) else { return }
        let deleted = watched.update(named: named.names, at: time)
        // This replica may lack a newer file with the same content, so the leader decides.
        guard !deleted.isEmpty, let proven = try await self.named(in: shard, .linearizable) else { return }
        do throws(ChunkError) {
            for part in Set(deleted.keys.map { UInt8($0 >> 56) }) {
                for chunk in try await self.chunks.chunks(of: shard, part: part) where !proven.contains(chunk.digest) {
                    guard let since = deleted[chunk.digest.first], chunk.writtenAt < since else { continue }
                    guard try await self.chunks.reclaim(chunk.digest, of: shard, writtenBefore: since) else { continue }
                    self.state.withLock { $0.statistics.removed += 1 }
                }
            }
            watched.forget(deleted.keys)
        } catch {
            self.logger.warning(
                "Cannot remove the chunks of deleted files", metadata: ["shard": "\(shard)", "error": "\(error)"])
        }
    }
}
