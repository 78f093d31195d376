import ChatModel
import ClusterModel
import NIOCore
import Testing

@testable import Replication
@testable import Routing

@Suite(.serialized) struct FormerSourceTests {
    @Test func `a node that is no longer the source is told to stop sending`() async throws {
        let scene = try await BackupScene(voters: 1)
        let (host, shard): (ReplicationHost, ShardID) = (scene.router.host, scene.shard)
        let router: ShardRouter = try await scene.cluster.start(2).router
        try await router.loop.submit { router.subscriptions[shard].source = InProcessCluster.id(3) }.get()
        let isSubscribed: Bool = try await host.loop.submit {
            host.subscribe(router.nodeID, to: BackupScene.channel, in: shard, after: 1)
        }.get()
        #expect(isSubscribed)
        try await scene.post("unwanted")
        let hasStopped: Bool = await scene.cluster.eventually {
            let isEmpty: Bool? = try? await host.loop.submit {
                host.replicas[Int(shard.rawValue)]?.feeds.channels.isEmpty == true
            }.get()
            return isEmpty == true
        }
        #expect(hasStopped)
        try await scene.finish()
    }
}
