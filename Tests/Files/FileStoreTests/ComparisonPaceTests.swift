import ChatModel
import ClusterModel
import FileChunks
import Synchronization
import Testing

@testable import FileStore

@Suite struct ComparisonPaceTests {
    private let shard = FileCluster.shard

    /// A node that counts one chunk as ten minutes of comparing, and has compared its old files twice.
    private func keeper(of cluster: FileCluster, oldFiles: UInt8, isShort: Bool = false) async throws -> FileKeeper {
        for seed in 0..<oldFiles {
            cluster.catalogue.name([try await cluster.nodes[0].store.put(FileCluster.bytes(seed), of: self.shard)])
        }
        var settings = FileKeeperSettings()
        settings.comparedChunksPerSecond = 1
        settings.isShortOfSpace = { isShort }
        let keeper = FileKeeper(store: cluster.nodes[0].store, settings: settings) { FileCluster.now }
        try await keeper.compareAll()
        #expect(try await self.filesListed(by: keeper, in: cluster, after: 30) == Int(oldFiles))
        keeper.state.withLock { state in state.namedCounts = state.namedCounts.mapValues { $0 * 600 } }
        return keeper
    }

    private func filesListed(by keeper: FileKeeper, in cluster: FileCluster, after seconds: Int) async throws -> Int {
        keeper.state.withLock { state in
            state.comparisons = state.comparisons.mapValues { last in
                Comparison(
                    at: last.at - .seconds(seconds), keepers: last.keepers, isSettled: last.isSettled,
                    recentAt: last.recentAt.map { $0 - .seconds(seconds) })
            }
        }
        cluster.catalogue.state.withLock { $0.listed = 0 }
        try await keeper.compareAll()
        return cluster.catalogue.state.withLock { $0.listed }
    }

    @Test(arguments: [8, 80] as [UInt8])
    func `between full comparisons a node lists only recent files, and gets those that it missed`(old: UInt8)
        async throws
    {
        let cluster = try FileCluster(2)
        let keeper = try await self.keeper(of: cluster, oldFiles: old)
        #expect(try await self.filesListed(by: keeper, in: cluster, after: 600) == 0)

        let bytes = FileCluster.bytes(200)
        let chunk = FileChunk(
            digest: try await cluster.nodes[1].chunks.put(bytes, of: self.shard), size: UInt32(bytes.count))
        var generator = SystemRandomNumberGenerator()
        let id = FileID(now: FileCluster.now.advanced(byMilliseconds: -3_600_000), in: self.shard, using: &generator)
        cluster.catalogue.state.withLock { $0.files.append(KeptFile(id: id, chunks: [chunk])) }
        #expect(try await self.filesListed(by: keeper, in: cluster, after: 1) == 0)
        #expect(try await self.filesListed(by: keeper, in: cluster, after: 600) == 1)
        #expect(keeper.statistics.repaired == 1)
        #expect(keeper.state.withLock { $0.comparisons[self.shard]?.isSettled } == false)
        await cluster.end()
    }

    @Test(arguments: [(8, false, 4_800), (80, false, 12 * 3_600), (80, true, 600)] as [(UInt8, Bool, Int)])
    func `a full comparison comes at its pace, within twelve hours, and soon on a full disk`(
        old: UInt8, isShort: Bool, seconds: Int
    ) async throws {
        let cluster = try FileCluster(1)
        let keeper = try await self.keeper(of: cluster, oldFiles: old, isShort: isShort)
        #expect(try await self.filesListed(by: keeper, in: cluster, after: seconds - 100) == 0)
        #expect(try await self.filesListed(by: keeper, in: cluster, after: 100) == Int(old))
        await cluster.end()
    }
}
