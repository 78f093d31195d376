import ChatModel
import ChatService
import ClusterModel
import FileChunks
import ObjectProtocol
import Synchronization
import Testing

@testable import FileStore

@Suite struct BucketTests {
    private let shard = FileCluster.shard
    private let service = MemoryService()
    private let dayAndMore: Int64 = 25 * 3_600 * 1_000

    private func key(_ chunk: FileChunk) -> String { "roost/\(MemoryService.cluster)/0003/\(chunk.digest)" }

    /// As after the first question, which nobody waits for.
    private func introduce(_ cluster: FileCluster) async {
        for node in cluster.nodes {
            for other in cluster.nodes where other.id != node.id { await node.store.places.ask(other.id) }
        }
    }

    @Test func `nodes that share a bucket have one copy there, and none on disk`() async throws {
        let cluster = try FileCluster(3, bucket: { _ in try self.service.bucket() })
        await self.introduce(cluster)
        let bytes = FileCluster.bytes(1, count: FileChunk.bytesMax)
        let chunk = try await cluster.nodes[1].store.put(bytes, of: self.shard)
        #expect(self.service.keys == [self.key(chunk)])
        #expect(self.service.state.withLock { $0.counts } == ["PUT": 1])
        for node in cluster.nodes { #expect(try await node.store.get(chunk, of: self.shard) == bytes) }
        #expect(try await cluster.holders(of: chunk) == [false, false, false])
        await cluster.end()
    }

    @Test func `while some nodes write to disk, every node gives every file`() async throws {
        let cluster = try FileCluster(3, bucket: { try $0 == 1 ? self.service.bucket() : nil })
        await self.introduce(cluster)
        for (number, node) in cluster.nodes.enumerated() {
            let bytes = FileCluster.bytes(UInt8(number))
            let chunk = try await node.store.put(bytes, of: self.shard)
            try await cluster.waitUntil(chunk, isOn: [false, true, true])
            while !self.service.keys.contains(self.key(chunk)) { try await Task.sleep(for: .milliseconds(5)) }
            for reader in cluster.nodes { #expect(try await reader.store.get(chunk, of: self.shard) == bytes) }
        }
        await cluster.end()
    }

    @Test func `the disk's chunks go when the bucket has given them back`() async throws {
        let cluster = try FileCluster(1, bucket: { _ in try self.service.bucket() })
        let node = cluster.nodes[0]
        let digest = try await node.chunks.put(FileCluster.bytes(1), of: self.shard)
        let chunk = FileChunk(digest: digest, size: UInt32(FileCluster.bytes(1).count))
        #expect(try await node.store.get(chunk, of: self.shard) == FileCluster.bytes(1))

        self.service.state.withLock { $0.garbles = true }
        try await node.keeper.moveAll()
        #expect(try await cluster.holders(of: chunk) == [true])
        #expect(node.keeper.statistics.toMove == 1)

        self.service.state.withLock { $0.garbles = false }
        try await node.keeper.moveAll()
        #expect(try await cluster.holders(of: chunk) == [false])
        #expect(node.keeper.statistics == FileKeeperStatistics(moved: 1))
        #expect(try await node.chunks.shards() == [])
        #expect(try await node.store.get(chunk, of: self.shard) == FileCluster.bytes(1))
        await cluster.end()
    }

    @Test func `one node compares the bucket with the log, for all that share it`() async throws {
        let cluster = try FileCluster(3, bucket: { try $0 == 3 ? nil : self.service.bucket() })
        await self.introduce(cluster)
        var chunks: [FileChunk] = []
        for seed in UInt8(0)..<7 {
            chunks.append(try await cluster.nodes[2].store.put(FileCluster.bytes(seed), of: self.shard))
        }
        for chunk in chunks { try await cluster.waitUntil(chunk, isOn: [false, false, true]) }
        while self.service.keys.count < 7 { try await Task.sleep(for: .milliseconds(5)) }
        cluster.catalogue.name(Array(chunks.prefix(5)))
        cluster.catalogue.name([chunks[5]], onlyAtLeader: true)
        self.service.state.withLock { $0.objects[self.key(chunks[0])] = nil }

        try await cluster.nodes[1].keeper.compareAll()
        #expect(cluster.nodes[1].keeper.statistics.repaired == 0, "the first node does it")
        try await cluster.nodes[0].keeper.compareAll()
        #expect(cluster.nodes[0].keeper.statistics.repaired == 1)
        #expect(self.service.keys.count == 7, "an upload may be under way")

        cluster.catalogue.state.withLock { $0.laterMilliseconds = self.dayAndMore }
        cluster.nodes[0].keeper.state.withLock { $0.comparisons = [:] }
        try await cluster.nodes[0].keeper.compareAll()
        #expect(self.service.keys == chunks.prefix(6).map(self.key).sorted())
        #expect(cluster.nodes[0].keeper.statistics.removed == 1)
        await cluster.end()
    }

    @Test func `a bucket that is left is empty when all disks have the files`() async throws {
        let cluster = try FileCluster(3, bucket: { _ in try self.service.bucket(isLeft: true) })
        let bucket = try self.service.bucket()
        var chunks: [FileChunk] = []
        for seed in UInt8(0)..<5 {
            let bytes = FileCluster.bytes(seed)
            let chunk = FileChunk(digest: Digest(of: bytes), size: UInt32(bytes.count))
            try await bucket.put(bytes, chunk.digest, of: self.shard)
            chunks.append(chunk)
        }
        cluster.catalogue.name(Array(chunks.prefix(4)))
        #expect(try await cluster.nodes[1].store.get(chunks[0], of: self.shard) == FileCluster.bytes(0))
        #expect(cluster.nodes[0].keeper.statistics.toMove == nil)

        for node in cluster.nodes.prefix(2) { try await node.keeper.compareAll() }
        try await cluster.nodes[0].keeper.emptyAll()
        #expect(self.service.keys.count == 5, "the third node has none")
        #expect(cluster.nodes[0].keeper.statistics.toMove == 5)

        try await cluster.nodes[2].keeper.compareAll()
        cluster.nodes[0].keeper.state.withLock { $0.remainders[self.shard]?.next = .now }
        for node in cluster.nodes { try await node.keeper.emptyAll() }
        #expect(self.service.keys == [self.key(chunks[4])], "an upload may be under way")
        #expect(cluster.nodes[0].keeper.statistics.toMove == 0)
        for chunk in chunks.prefix(4) { #expect(try await cluster.holders(of: chunk) == [true, true, true]) }

        cluster.catalogue.state.withLock { $0.laterMilliseconds = self.dayAndMore }
        cluster.nodes[0].keeper.state.withLock { $0.remainders = [:] }
        try await cluster.nodes[0].keeper.emptyAll()
        #expect(self.service.keys == [])
        await cluster.end()
    }

    @Test func `an empty listing does not end a move to the disks`() async throws {
        let cluster = try FileCluster(1, bucket: { _ in try self.service.bucket(isLeft: true) })
        let bytes = FileCluster.bytes(1)
        let chunk = FileChunk(digest: Digest(of: bytes), size: UInt32(bytes.count))
        try await self.service.bucket().put(bytes, chunk.digest, of: self.shard)
        cluster.catalogue.name([chunk])
        self.service.state.withLock {
            $0.fault = ObjectReply(status: 200, body: Array("<ListBucketResult></ListBucketResult>".utf8))
        }
        try await cluster.nodes[0].keeper.emptyAll()
        #expect(cluster.nodes[0].keeper.statistics.toMove == 1)
        await cluster.end()
    }

    @Test func `a cancelled probe does not keep the bucket down`() async throws {
        let bucket = try self.service.bucket()
        self.service.state.withLock { $0.fault = ObjectReply(status: 503) }
        await bucket.check()
        try await Task.sleep(for: .milliseconds(1_100))
        await Task {
            withUnsafeCurrentTask { $0?.cancel() }
            await bucket.check()
        }.value
        self.service.state.withLock { $0.fault = nil }
        await bucket.check()
        #expect(bucket.failure == nil)
    }

    @Test func `a service that is down is named, and delays nobody`() async throws {
        let cluster = try FileCluster(1, bucket: { _ in try self.service.bucket() })
        let store = cluster.nodes[0].store
        #expect(store.bucketCondition == "ok")
        let chunk = try await store.put(FileCluster.bytes(1), of: self.shard)
        self.service.state.withLock { $0.fault = ObjectReply(status: 503, body: Array("<Code>SlowDown</Code>".utf8)) }
        await #expect(throws: ServiceError.unavailable(retryAfterSeconds: 5)) {
            try await store.get(chunk, of: self.shard)
        }
        #expect(store.bucketCondition == "busy")
        let count = self.service.state.withLock { $0.counts["PUT"] }
        await #expect(throws: ServiceError.unavailable(retryAfterSeconds: 1)) {
            try await store.put(FileCluster.bytes(2), of: self.shard)
        }
        #expect(self.service.state.withLock { $0.counts["PUT"] } == count, "it rests")

        self.service.state.withLock { $0.fault = nil }
        try await Task.sleep(for: .milliseconds(1_100))
        #expect(try await store.get(chunk, of: self.shard) == FileCluster.bytes(1))
        #expect(store.bucketCondition == "ok")
        await cluster.end()
    }

    @Test func `what the credentials do not allow stops nothing else`() async throws {
        let cluster = try FileCluster(1, bucket: { _ in try self.service.bucket() })
        let store = cluster.nodes[0].store
        let chunk = try await store.put(FileCluster.bytes(1), of: self.shard)
        self.service.state.withLock {
            $0.fault = ObjectReply(status: 403, body: Array("<Code>AccessDenied</Code>".utf8))
        }
        await #expect(throws: ServiceError.unavailable(retryAfterSeconds: 1)) {
            try await store.put(FileCluster.bytes(2), of: self.shard)
        }
        self.service.state.withLock { $0.fault = nil }
        #expect(try await store.get(chunk, of: self.shard) == FileCluster.bytes(1))
        #expect(store.bucketCondition == "access_denied", "nothing was written since")
        await cluster.end()
    }
}
