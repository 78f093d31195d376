import ChatModel
import ClusterActors
import ClusterModel
import Synchronization
import Testing

@testable import FileStore

@Suite struct MissedChunkTests {
    private let shard = FileCluster.shard

    @Test func `a node that was away for a moment gets what it missed without a comparison`() async throws {
        var settings = FileStoreSettings()
        // The healthy replicas must sync within this time, also on a busy disk.
        settings.callTimeout = .seconds(2)
        settings.rest = .milliseconds(100)
        let cluster = try FileCluster(4, settings: settings)
        cluster.catalogue.state.withLock { _ = $0.keepers.removeLast() }
        // The fourth node has no chunks itself, and fetches what it delivers.
        for (number, taker) in [cluster.nodes[0], cluster.nodes[3]].enumerated() {
            cluster.network.cut(taker.id, cluster.nodes[2].id)
            let chunk = try await taker.store.put(FileCluster.bytes(UInt8(number)), of: self.shard)
            try await Task.sleep(for: settings.callTimeout + .milliseconds(200))
            try await taker.keeper.deliverMissed()
            #expect(try await cluster.holders(of: chunk) == [true, true, false, false])
            cluster.network.heal()
            for _ in 0..<20 {
                if try await cluster.holders(of: chunk)[2] { break }
                try await Task.sleep(for: .milliseconds(200))
                try await taker.keeper.deliverMissed()
            }
            #expect(try await cluster.holders(of: chunk) == [true, true, true, false])
            #expect(taker.store.missed.takeAll().isEmpty)
        }
        await cluster.end()
    }

    @Test func `what is noted is bounded, and who keeps the shard no longer gets nothing`() async throws {
        let cluster = try FileCluster(2)
        let node = cluster.nodes[0]
        let chunk = try await node.store.put(FileCluster.bytes(1), of: self.shard)
        let missed = MissedChunk(chunk: chunk, shard: self.shard, at: .now)
        node.store.missed.add(Array(repeating: missed, count: MissedChunks.countMax + 5), of: NodeID(high: 0, low: 7))
        node.store.missed.note(chunk, of: self.shard, by: cluster.nodes[1].id)
        let noted = node.store.missed.takeAll()
        #expect(noted.values.map(\.count) == [MissedChunks.countMax])
        node.store.missed.add([missed], of: NodeID(high: 0, low: 7))
        try await node.keeper.deliverMissed()
        #expect(node.store.missed.takeAll().isEmpty)
        await cluster.end()
    }
}
