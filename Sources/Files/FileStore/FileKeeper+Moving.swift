import ChatModel
import ClusterModel
import FileChunks
import Logging
import ObjectProtocol
import Synchronization

extension FileKeeper {
    /// As many shards move at once: one alone would wait for the service most of the time.
    private static let movesMax = 4

    /// Moves what this disk has to the bucket. What fails is tried again with the next look.
    func moveAll() async throws(CancellationError) {
        guard let bucket = self.store.target else { return }
        if bucket.failure != nil { await bucket.check() }
        let shards: [ShardID]
        do throws(ChunkError) {
            shards = try await self.chunks.shards()
        } catch {
            self.logger.warning("Cannot move file chunks to the S3 bucket", metadata: ["error": "\(error)"])
            return
        }
        await withTaskGroup(of: Void.self) { tasks in
            for first in 0..<Self.movesMax {
                tasks.addTask {
                    for place in stride(from: first, to: shards.count, by: Self.movesMax) {
                        await self.move(shards[place], to: bucket)
                    }
                }
            }
        }
        if Task.isCancelled { throw CancellationError() }
    }

    private func move(_ shard: ShardID, to bucket: ChunkBucket) async {
        do {
            for part in try await self.chunks.parts(of: shard) {
                for chunk in try await self.chunks.chunks(of: shard, part: part) {
                    try await self.move(chunk, of: shard, to: bucket)
                }
            }
            if try await self.chunks.removeFolder(of: shard) {
                self.logger.info("Moved a shard's files to the S3 bucket", metadata: ["shard": "\(shard)"])
            }
        } catch let error as ChunkError {
            self.logger.warning(
                "Cannot move a shard's file chunks to the S3 bucket",
                metadata: ["shard": "\(shard)", "error": "\(error)"])
        } catch {
            // The bucket has logged what is wrong with it; a cancelled task ends.
        }
    }

    /// The disk's copy goes when the bucket has given the whole chunk back.
    private func move(_ held: HeldChunk, of shard: ShardID, to bucket: ChunkBucket) async throws {
        try await self.pace.take(held.size)
        // A rotten one is set aside, and the comparison with the log finds another copy.
        guard let bytes = try await self.chunks.get(held.digest, of: shard) else { return }
        // Another node may have brought it.
        if try await bucket.get(held.digest, of: shard) != bytes {
            try await bucket.put(bytes, held.digest, of: shard)
            guard try await bucket.get(held.digest, of: shard) == bytes else {
                self.logger.error(
                    "The S3 bucket did not return an uploaded chunk; keeping the local copy",
                    metadata: ["shard": "\(shard)"])
                throw BucketFailure.refused("an uploaded chunk cannot be read back")
            }
        }
        try await self.chunks.remove([held.digest], of: shard)
        self.state.withLock { $0.statistics.moved += 1 }
    }
}
