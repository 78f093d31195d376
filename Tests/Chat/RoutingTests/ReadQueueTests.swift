import ChatMachine
import ChatModel
import ChatService
import ClusterModel
import Dispatch
import NIOCore
import Placement
import Synchronization
import Testing

@testable import Replication
@testable import Routing

@Suite(.serialized) struct ReadQueueTests {
    private let channel = ChannelID(high: 5, low: 1)
    private var history: GetHistory { GetHistory(self.channel, viewer: BackupScene.alice, .newest, limit: 10) }

    private func node() async throws -> (InProcessCluster, ShardRouter) {
        let cluster = try InProcessCluster(ReplicationSettings())
        let router = try await cluster.start(1, founding: true).router
        #expect(await cluster.eventually { router.host.loopLeaderCount() == cluster.shardMap.shardCount + 1 })
        let channel = NewChannel(id: self.channel, name: "c", folded: "c", type: .public, topic: "")
        _ = try await router.perform(CreateNamedChannel(channel, by: BackupScene.alice))
        try await self.post(router)
        _ = try await router.answer(self.history)
        return (cluster, router)
    }

    private func post(_ router: ShardRouter) async throws {
        let content = MessageContent(text: "Hello", clientID: nil, thread: nil)
        _ = try await router.perform(PostMessage(self.channel, content, by: BackupScene.alice, nil))
    }

    @Test func `a read whose caller has left is dropped when its turn comes`() async throws {
        let (cluster, router) = try await self.node()
        let gate = DispatchSemaphore(value: 0)
        router.host.readerPool.submit { gate.wait() }
        await #expect(throws: ServiceError.unavailable(retryAfterSeconds: 1)) { try await router.answer(self.history) }
        gate.signal()
        _ = try await router.answer(self.history)
        #expect(router.host.readsExpired == 1)
        try await cluster.finish()
    }

    @Test func `a full queue refuses clients, and serves commands, feeds and deliveries`() async throws {
        let (cluster, router) = try await self.node()
        let (host, shard, history) = (router.host, router.shard(of: self.channel), self.history)
        host.readQueues.waiting.add(ReadQueues.readsMax, ordering: .relaxed)
        await #expect(throws: ServiceError.overloaded) {
            try await router.ask(history, consistency: .linearizable, forClient: true)
        }
        let list = try await router.askAvailable([[self.channel]]) { reads, _ in reads.add(history, isOptional: true) }
        #expect(list.unavailable == [self.channel])
        #expect(host.readsRefused == 2)

        try await self.post(router)
        let feed = GetFeed(self.channel, after: 0, limit: 10)
        let outcome: ReadOutcome = await withCheckedContinuation { done in
            host.loop.execute { host.readLocally(shard, feed, .anywhere { done.resume(returning: $0) }) }
        }
        if case .answer = outcome {} else { Issue.record("The feed got \(outcome).") }
        #expect(router.readiness.condition.shardsSlow.isEmpty)

        let delivery = Task { _ = try await router.answer(history) }
        #expect(await cluster.eventually { host.readsRefused > 3 })
        host.readQueues.waiting.subtract(ReadQueues.readsMax, ordering: .relaxed)
        try await delivery.value
        try await cluster.finish()
    }

    @Test func `another node hears of an overload, and its status names the routes`() throws {
        var survey = NodeSurvey(
            replicas: [], peers: [], keys: NodeKeys(clusterKeys: [], signing: nil), storage: NodeStorage())
        survey.health = NodeHealth(warnings: [ClusterWarning(.overloaded, "socket send (9)")])
        let record = StatusRuleTests.status(zones: "-", shards: []).nodes[0].record
        let heard = try NodeSurvey(encoded: survey.encoded).health
        let node = ClusterStatus.Node(record: record, gossip: "alive", health: heard)
        let warnings = ClusterStatus(cluster: nil, epoch: .zero, nodes: [node], shards: []).warnings
        #expect(warnings.map(\.kind) == [.overloaded])
        #expect(warnings.first?.message.contains("socket send (9)") == true)
    }
}
