import ChatModel
import ClusterModel
import FileChunks
import Foundation
import Synchronization
import Testing

@testable import FileStore

@Suite struct FileKeeperTests {
    private let shard = FileCluster.shard
    private let dayAndMore: Int64 = 25 * 3_600 * 1_000

    @Test func `a wiped node gets back all that files name`() async throws {
        let cluster = try FileCluster(3)
        var chunks: [FileChunk] = []
        for seed in UInt8(0)..<30 {
            chunks.append(try await cluster.nodes[0].store.put(FileCluster.bytes(seed), of: self.shard))
        }
        for chunk in chunks { try await cluster.waitUntil(chunk, isOn: [true, true, true]) }
        for start in stride(from: 0, to: 30, by: 6) { cluster.catalogue.name(Array(chunks[start..<start + 6])) }
        try FileManager.default.removeItem(atPath: "\(cluster.nodes[2].directory)/0003")
        try await cluster.nodes[2].keeper.compareAll()
        for chunk in chunks { #expect(try await cluster.holders(of: chunk) == [true, true, true]) }
        #expect(cluster.nodes[2].keeper.statistics == FileKeeperStatistics(repaired: 30))
        // Nothing to do, and not its turn: not even a look.
        try await cluster.nodes[2].keeper.compareAll()
        #expect(cluster.nodes[2].keeper.statistics.repaired == 30)
        await cluster.end()
    }

    @Test func `what nobody has is counted as missing until somebody has it again`() async throws {
        let cluster = try FileCluster(3)
        let bytes = FileCluster.bytes(1)
        cluster.catalogue.name([FileChunk(digest: Digest(of: bytes), size: UInt32(bytes.count))])
        try await cluster.nodes[0].keeper.compareAll()
        #expect(cluster.nodes[0].keeper.statistics.missing == 1)
        _ = try await cluster.nodes[1].chunks.put(bytes, of: self.shard)
        // Another keeper is a reason to look at once.
        cluster.catalogue.state.withLock { _ = $0.keepers.removeLast() }
        try await cluster.nodes[0].keeper.compareAll()
        #expect(cluster.nodes[0].keeper.statistics == FileKeeperStatistics(repaired: 1))
        await cluster.end()
    }

    @Test func `a node that was away gets what its own replica does not know yet, and looks again soon`() async throws {
        let cluster = try FileCluster(3)
        let keeper = cluster.nodes[2].keeper
        func upload(_ seed: UInt8) async throws {
            let chunk = FileChunk(
                digest: try await cluster.nodes[0].chunks.put(FileCluster.bytes(seed), of: self.shard),
                size: UInt32(FileCluster.bytes(seed).count))
            cluster.catalogue.name([chunk], onlyAtLeader: seed == 1)
        }
        try await upload(1)
        try await keeper.compareAll()
        #expect(keeper.statistics.repaired == 1)
        // Its upload began while the node was away, and ended after the first look.
        try await upload(2)
        for repaired in [2, 2] {
            let last = try #require(keeper.state.withLock { $0.comparisons[self.shard] })
            #expect(!last.isSettled)
            keeper.state.withLock {
                $0.comparisons[self.shard] = Comparison(
                    at: last.at - keeper.settings.retryInterval, keepers: last.keepers, isSettled: last.isSettled)
            }
            try await keeper.compareAll()
            #expect(keeper.statistics.repaired == repaired)
        }
        #expect(keeper.state.withLock { $0.comparisons[self.shard]?.isSettled } == true)
        await cluster.end()
    }

    @Test func `chunks without a file go after a day, by the leader's word`() async throws {
        let cluster = try FileCluster(1)
        let store = cluster.nodes[0].store
        let named = try await store.put(FileCluster.bytes(1), of: self.shard)
        let unnamed = try await store.put(FileCluster.bytes(2), of: self.shard)
        let new = try await store.put(FileCluster.bytes(3), of: self.shard)
        cluster.catalogue.name([named])
        // This node's replica does not know of it yet.
        cluster.catalogue.name([new], onlyAtLeader: true)
        try await cluster.nodes[0].keeper.compareAll()
        #expect(try await cluster.holders(of: unnamed) == [true], "an upload may be under way")

        cluster.catalogue.state.withLock { $0.laterMilliseconds = self.dayAndMore }
        cluster.nodes[0].keeper.state.withLock { $0.comparisons = [:] }
        try await cluster.nodes[0].keeper.compareAll()
        #expect(try await cluster.holders(of: named) == [true])
        #expect(try await cluster.holders(of: new) == [true])
        #expect(try await cluster.holders(of: unnamed) == [false])
        #expect(cluster.nodes[0].keeper.statistics.removed == 1)
        await cluster.end()
    }

    @Test func `a node that left a shard keeps its chunks until all keepers have them`() async throws {
        let cluster = try FileCluster(4)
        let (leaving, joining) = (cluster.nodes[0], cluster.nodes[3])
        cluster.catalogue.state.withLock { _ = $0.keepers.removeLast() }
        let chunk = try await leaving.store.put(FileCluster.bytes(1), of: self.shard)
        try await cluster.waitUntil(chunk, isOn: [true, true, true, false])
        try await leaving.keeper.leaveAll()
        #expect(try await cluster.holders(of: chunk)[0], "it has not left")

        cluster.catalogue.state.withLock { $0.keepers = cluster.nodes[1...].map(\.id) }
        cluster.catalogue.state.withLock { $0.full = [joining.id] }
        try await leaving.keeper.leaveAll()
        #expect(try await cluster.holders(of: chunk) == [true, true, true, false])

        cluster.catalogue.state.withLock { $0.full = [] }
        try await leaving.keeper.leaveAll()
        #expect(try await cluster.holders(of: chunk) == [false, true, true, true])
        #expect(try await leaving.chunks.shards() == [])
        #expect(leaving.keeper.statistics.handedOver == 1)
        await cluster.end()
    }

    @Test func `a chunk that can not be read now is not removed for that`() async throws {
        let cluster = try FileCluster(2)
        let leaving = cluster.nodes[0]
        cluster.catalogue.state.withLock { _ = $0.keepers.removeLast() }
        let chunk = try await leaving.store.put(FileCluster.bytes(1), of: self.shard)
        // Reading a folder fails, and not because it is missing.
        let path = cluster.path(chunk, on: 0)
        try FileManager.default.moveItem(atPath: path, toPath: path + "-kept")
        try FileManager.default.createSymbolicLink(atPath: path, withDestinationPath: leaving.directory)
        cluster.catalogue.state.withLock { $0.keepers = [cluster.nodes[1].id] }
        try await leaving.keeper.leaveAll()
        #expect(leaving.keeper.statistics.handedOver == 0)

        try FileManager.default.removeItem(atPath: path)
        try FileManager.default.moveItem(atPath: path + "-kept", toPath: path)
        try await leaving.keeper.leaveAll()
        #expect(try await cluster.holders(of: chunk) == [false, true])
        #expect(leaving.keeper.statistics.handedOver == 1)
        await cluster.end()
    }

    @Test func `scrubbing finds a flipped bit and mends it`() async throws {
        let cluster = try FileCluster(3)
        let chunk = try await cluster.nodes[0].store.put(FileCluster.bytes(1), of: self.shard)
        try await cluster.waitUntil(chunk, isOn: [true, true, true])
        var bytes = FileCluster.bytes(1)
        bytes[17] ^= 1
        let file = URL(fileURLWithPath: cluster.path(chunk, on: 1))
        try Data(bytes).write(to: file)
        let keeper = cluster.nodes[1].keeper
        // In one round of 256 slots every chunk is read once.
        for slot in Int64(0)..<256 {
            cluster.catalogue.state.withLock { $0.laterMilliseconds = slot * keeper.settings.scrubMilliseconds / 256 }
            try await keeper.scrubSlot()
        }
        #expect(try Data(contentsOf: file).elementsEqual(FileCluster.bytes(1)))
        #expect(keeper.statistics.repaired == 1 && cluster.nodes[1].chunks.tally.rotten == 1)
        await cluster.end()
    }

    @Test func `the keeper moves no more than its rate and ends when it is told to`() async throws {
        let pace = Pace(bytesPerSecond: 100_000)
        let began = ContinuousClock.now
        for _ in 0..<4 { try await pace.take(10_000) }
        #expect(.now - began >= .milliseconds(290))
        let cluster = try FileCluster(1)
        let work = Task { await cluster.nodes[0].keeper.run() }
        work.cancel()
        await work.value
        await cluster.end()
    }
}
