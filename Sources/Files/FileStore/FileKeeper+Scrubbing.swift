import ChatModel
import ClusterModel
import FileChunks
import Logging
import Synchronization

extension FileKeeper {
    /// Time is cut into slots, and each slot has the chunks whose hash begins with one byte. So a restart goes on where the
    /// node was without a note of it.
    func scrubSlot() async throws(CancellationError) {
        let slot = self.now().milliseconds / max(1, self.settings.scrubMilliseconds / 256)
        guard self.state.withLock({ $0.scrubbed }) != slot else { return }
        for shard in await self.catalogue.shardsKept().keys.sorted() {
            try await self.scrub(shard, part: UInt8(truncatingIfNeeded: slot))
        }
        self.state.withLock { $0.scrubbed = slot }
    }

    /// Reads some chunks of a shard, and replaces those whose bytes have changed.
    func scrub(_ shard: ShardID, part: UInt8) async throws(CancellationError) {
        let held: [HeldChunk]
        do throws(ChunkError) {
            held = try await self.chunks.chunks(of: shard, part: part)
        } catch {
            self.logger.warning("Cannot list file chunks", metadata: ["shard": "\(shard)", "error": "\(error)"])
            return
        }
        for chunk in held {
            try await self.pace.take(chunk.size)
            let chunk = FileChunk(digest: chunk.digest, size: UInt32(clamping: chunk.size))
            guard await self.store.read(chunk, of: shard) == nil else { continue }
            // One that nobody gives now is found missing by the next comparison, if a file names it.
            _ = try await self.repair(chunk, of: shard, from: await self.catalogue.keepers(of: shard))
        }
    }
}
