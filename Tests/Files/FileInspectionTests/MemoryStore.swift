import ChatModel
import ChatService
import ClusterModel
import Synchronization

@testable import FileInspection

/// Chunks in a dictionary.
final class MemoryStore: ChunkStore {
    private let chunks = Mutex<[Digest: [UInt8]]>([:])

    func put(_ bytes: [UInt8], of shard: ShardID) async throws(ServiceError) -> FileChunk {
        let chunk = FileChunk(digest: DigestHash.digest(of: bytes), size: UInt32(bytes.count))
        self.chunks.withLock { $0[chunk.digest] = bytes }
        return chunk
    }

    func get(_ chunk: FileChunk, of shard: ShardID) async throws(ServiceError) -> [UInt8] {
        guard let bytes = self.chunks.withLock({ $0[chunk.digest] }) else {
            throw .unavailable(retryAfterSeconds: 1)
        }
        return bytes
    }

    /// A file of chunks of this length.
    func file(_ bytes: [UInt8], chunkLength: Int = FileChunk.bytesMax) async throws -> [FileChunk] {
        var chunks: [FileChunk] = []
        for start in stride(from: 0, to: bytes.count, by: chunkLength) {
            let end = min(start + chunkLength, bytes.count)
            chunks.append(try await self.put(Array(bytes[start..<end]), of: .directory))
        }
        return chunks
    }

    func bytes(_ chunks: [FileChunk]) -> FileBytes {
        FileBytes(chunks) { chunk throws(ServiceError) in try await self.get(chunk, of: .directory) }
    }
}
