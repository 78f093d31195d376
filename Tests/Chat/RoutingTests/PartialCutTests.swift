import ClusterModel
import NIOCore
import Persistence
import Placement
import Replication
import Routing
import Testing

@Suite(.serialized, .timeLimit(.minutes(5))) struct PartialCutTests {
    @Test func `a cut goes on without a shard that has no leader, but only if that is excused`() async throws {
        let scene: BackupScene = try await BackupScene(voters: 1)
        let host: ReplicationHost = scene.router.host
        let shard: ShardID = scene.shard
        let all: [ShardID] = scene.cluster.shardMap.shardsAndDirectory
        let others: [ShardID] = all.filter { $0 != shard }
        let whole: BackupCut = try await scene.source.cut(excusing: [shard])
        #expect(whole.marks.map(\.shard) == all)

        try await host.loop.submit { host.dropReplica(of: shard, below: GroupIncarnation(9)) }.get()
        let heads: [ShardHead] = try await scene.source.heads()
        #expect(heads.map(\.shard) == others)
        await #expect(throws: BackupSourceError.noLeader([shard])) { try await scene.source.cut() }
        let partial: BackupCut = try await scene.source.cut(excusing: [shard])
        #expect(partial.marks.map(\.shard) == others)
        try await scene.finish()
    }
}
