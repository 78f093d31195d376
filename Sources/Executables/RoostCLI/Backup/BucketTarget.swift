import BackupRestore
import ChatModel
import ClusterModel
import FileStore
import Logging
import ObjectProtocol
import RoostNode

/// The bucket of `roost backup restore --files-store`. The chunks get the names under which the new cluster reads them.
struct BucketTarget: ChunkTarget {
    private let bucket: ChunkBucket
    private let address: BucketAddress
    private let retry: OutageRetry

    init(_ client: BucketClient, cluster: ClusterID, retry: OutageRetry) {
        // The command reports failures itself.
        let logger = Logger(label: "roost.restore") { _ in SwiftLogNoOpLogHandler() }
        self.bucket = ChunkBucket(client: client, cluster: cluster, logger: logger)
        self.address = client.address
        self.retry = retry
    }

    func holds(_ chunk: FileChunk, of shard: ShardID) async throws -> Bool {
        try await self.retrying { try await self.bucket.holds(chunk, of: shard) }
    }

    func store(_ bytes: [UInt8], as chunk: FileChunk, of shard: ShardID) async throws {
        try await self.retrying { try await self.bucket.write(bytes, chunk.digest, of: shard) }
    }

    private func retrying<Value>(_ attempt: () async throws -> Value) async throws -> Value {
        do {
            return try await self.retry.run {
                do {
                    return try await attempt()
                } catch {
                    // The error has no cause. The bucket keeps that until another call succeeds.
                    throw self.bucket.failure ?? .busy("a request failed")
                }
            } outage: {
                ($0 as? BucketFailure)?.outage(of: self.address)
            }
        } catch let failure as BucketFailure {
            throw NodeFailure("cannot write to \(self.address): \(failure)")
        }
    }
}
