import ChatModel
import ClusterModel
import ObjectProtocol
import Persistence

extension ChunkBucket: SharedChunkStore {
    package var place: FilePlace { self.isLeft ? .disk : FilePlace(bucket: self.name) }

    package func write(_ bytes: [UInt8], _ digest: Digest, of shard: ShardID) async throws(ChunkFault) {
        do { try await self.put(bytes, digest, of: shard) } catch { throw ChunkFault(error) }
    }

    package func read(_ digest: Digest, of shard: ShardID) async throws(ChunkFault) -> [UInt8]? {
        do { return try await self.get(digest, of: shard) } catch { throw ChunkFault(error) }
    }

    package func holds(_ chunk: FileChunk, of shard: ShardID) async throws(ChunkFault) -> Bool {
        do { return try await self.has(chunk, of: shard) } catch { throw ChunkFault(error) }
    }
}

extension ChunkFault {
    fileprivate init(_ failure: BucketFailure) {
        if case .storageFull = failure { self = .diskFull } else { self = .failed }
    }
}
