import ChatModel
import ChatService
import ClusterModel
import FileChunks
import ObjectProtocol
import Persistence
import Synchronization

extension FileKeeper {
    /// Compares a shard's files with the bucket, as `compare` does with a disk: one node for all that share it.
    ///
    /// The bytes are not read in turn: the service guards them, and every read checks the hash.
    ///
    /// - Returns: whether nothing was missing.
    func sweep(
        _ shard: ShardID, _ keepers: [NodeID], _ bucket: ChunkBucket
    ) async throws(CancellationError) -> Bool {
        let places = self.store.places
        for keeper in keepers where keeper < self.store.node {
            if await places.ask(keeper) == places.own { return true }
        }
        let limit = self.now().advanced(byMilliseconds: -self.settings.unnamedMilliseconds)
        var held = NamedChunks()
        var old: [Digest] = []
        var next: String?
        do throws(BucketFailure) {
            repeat {
                let page: [HeldChunk]
                (page, next) = try await bucket.chunks(of: shard, after: next)
                for chunk in page {
                    held.insert(FileChunk(digest: chunk.digest, size: 0))
                    if chunk.writtenAt < limit { old.append(chunk.digest) }
                }
            } while next != nil
        } catch {
            return false
        }
        var missing = 0
        var hadAll = true
        // After the listing, so that no chunk is older there than the files that name it.
        let named = try await self.named(in: shard, .linearizable) { [held] chunks throws(CancellationError) in
            let lacking = chunks.filter { !held.contains($0.digest) }
            // What is on this disk is on its way.
            guard !lacking.isEmpty, let isHere = await self.has(lacking, of: shard) else { return lacking.isEmpty }
            for (chunk, isHere) in zip(lacking, isHere) where !isHere {
                // It may have come since the listing.
                guard let isThere = try? await bucket.has(chunk, of: shard) else { return false }
                guard !isThere else { continue }
                hadAll = false
                if try await !self.repair(chunk, of: shard, from: keepers) { missing += 1 }
            }
            return true
        }
        guard let named else { return false }
        self.note(missing: missing, in: shard)
        do throws(BucketFailure) {
            for digest in old where !named.contains(digest) {
                // An upload may have written it again meanwhile, which makes it young.
                guard let time = try await bucket.writtenAt(digest, of: shard), time < limit else { continue }
                try await bucket.remove(digest, of: shard)
                self.state.withLock { $0.statistics.removed += 1 }
            }
        } catch {
            return false
        }
        return hadAll
    }
}
