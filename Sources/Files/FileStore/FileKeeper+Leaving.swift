import ChatModel
import ClusterModel
import FileChunks
import Logging
import Persistence
import Synchronization

extension FileKeeper {
    /// Hands over the shards that this disk has chunks of and that other nodes keep now.
    func leaveAll() async throws(CancellationError) {
        let shards: [ShardID]
        do throws(ChunkError) {
            shards = try await self.chunks.shards()
        } catch {
            self.logger.warning("Cannot hand over file chunks", metadata: ["error": "\(error)"])
            return
        }
        for shard in shards {
            let keepers = await self.catalogue.keepers(of: shard)
            guard !keepers.isEmpty, !keepers.contains(self.store.node) else { continue }
            do {
                try await self.leave(shard, to: keepers)
            } catch let error as ChunkError {
                // The other shards need not wait for this one.
                self.logger.warning(
                    "Cannot hand over a shard's file chunks",
                    metadata: ["shard": "\(shard)", "error": "\(error)"])
            } catch {
                throw CancellationError()
            }
        }
    }

    /// Removes each chunk once every keeper has said that it has it, and sends it to those that have not. What fails is
    /// tried again with the next look.
    private func leave(_ shard: ShardID, to keepers: [NodeID]) async throws {
        for part in try await self.chunks.parts(of: shard) {
            let held = try await self.chunks.chunks(of: shard, part: part)
            for start in stride(from: 0, to: held.count, by: ChunkList.countMax) {
                let portion = held[start...].prefix(ChunkList.countMax).map {
                    FileChunk(digest: $0.digest, size: UInt32(clamping: $0.size))
                }
                for keeper in keepers {
                    guard try await self.bring(portion, of: shard, to: keeper) else { return }
                }
                try await self.chunks.remove(portion.map(\.digest), of: shard)
                self.state.withLock { $0.statistics.handedOver += portion.count }
            }
        }
        if try await self.chunks.removeFolder(of: shard) {
            self.logger.info("Handed over a shard's files to its new replicas", metadata: ["shard": "\(shard)"])
        }
    }

    /// - Returns: whether the keeper has all of them now.
    private func bring(_ chunks: [FileChunk], of shard: ShardID, to keeper: NodeID) async throws -> Bool {
        guard let has = await self.store.peers.have(chunks, of: shard, at: keeper) else { return false }
        for (chunk, isThere) in zip(chunks, has) where !isThere {
            // A rotten one is nothing to give: the keepers look for it among themselves. One that can not be read now may be
            // the last copy, so the error ends this attempt and the chunk stays.
            guard let bytes = try await self.chunks.get(chunk.digest, of: shard) else { continue }
            try await self.pace.take(bytes.count)
            guard await self.store.keep(bytes, chunk.digest, of: shard, on: keeper) == .kept else { return false }
        }
        return true
    }
}
