import ChatModel
import ClusterModel
import FileChunks

/// Where the chunks of files go once they are checked: the data directory, a bucket, or the journal of a verification.
package protocol ChunkTarget: Sendable {
    /// Whether an earlier run has stored the chunk.
    func holds(_ chunk: FileChunk, of shard: ShardID) async throws -> Bool
    /// For a restore, it returns when the chunk is durable.
    func store(_ bytes: [UInt8], as chunk: FileChunk, of shard: ShardID) async throws
}

struct DiskTarget: ChunkTarget {
    let chunks: FileChunks

    /// Reading checks the hash, since the disk may have failed between the runs.
    func holds(_ chunk: FileChunk, of shard: ShardID) async throws -> Bool {
        try await self.chunks.get(chunk.digest, of: shard) != nil
    }

    func store(_ bytes: [UInt8], as chunk: FileChunk, of shard: ShardID) async throws {
        _ = try await self.chunks.put(bytes, chunk.digest, of: shard)
    }
}
