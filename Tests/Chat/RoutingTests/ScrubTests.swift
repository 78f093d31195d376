import ChatMachine
import ChatModel
import ChatService
import ClusterModel
import NIOCore
import Placement
import Replication
import Testing

@testable import Routing

@Suite(.serialized) struct ScrubTests {
    private let alice = Principal(user: UserID(high: 1, low: 1), role: .member, session: SessionID(high: 1, low: 1))
    private let channel = ChannelID(high: 77, low: 1)

    /// Three nodes at data version 5. On the faulty ones, the order of a dictionary enters the state.
    private func cluster(faulty: Set<Int>) async throws -> (InProcessCluster, ShardRouter) {
        let cluster = try InProcessCluster()
        var router: ShardRouter?
        for number in 1...3 {
            let member = try await cluster.start(number, founding: number == 1) { settings in
                settings.foundsWithChecksums = true
                if faulty.contains(number) { settings.faults = .unorderedApply }
            }
            let first = router ?? member.router
            router = first
            #expect(
                await cluster.eventually { (try? await first.result(RegisterNode(cluster.record(number)))) == .done })
            let start = NodeStart(
                node: InProcessCluster.id(number), boot: BootCounter(1), nonce: 7,
                address: cluster.record(number).address,
                clientAddress: "", versions: .current)
            _ = try await first.result(StartNode(start))
            #expect(try await first.result(ActivateNodes([InProcessCluster.id(number)])) == .done)
        }
        let first = try #require(router)
        #expect(try await first.result(SetActiveVersion(.fifth)) == .done)
        #expect(await cluster.eventually(30) { await cluster.isAlike(3) })
        return (cluster, first)
    }

    private func fill(_ cluster: InProcessCluster, _ router: ShardRouter) async throws -> ShardID {
        let shard = cluster.shardMap.shard(of: .channel(self.channel))
        let channels = (1...400).map { ChannelID(high: 77, low: $0) }.filter {
            cluster.shardMap.shard(of: .channel($0)) == shard
        }
        for id in channels.prefix(40) {
            let channel = NewChannel(id: id, name: "c\(id.low)", folded: "c\(id.low)", type: .public, topic: "")
            _ = try await router.perform(CreateNamedChannel(channel, by: self.alice))
        }
        return shard
    }

    private func result(of shard: ShardID, _ router: ShardRouter) async -> ScrubState.Result? {
        await router.integrityHere().first { $0.shard == shard }?.scrub.last?.result
    }

    private func statistics(_ number: Int, _ cluster: InProcessCluster) async throws -> ReplicationStatistics {
        let host = try #require(cluster.member(InProcessCluster.id(number))).host
        return try await host.loop.submit { host.statistics }.get()
    }

    @Test(arguments: [1, 3])
    func `a rule that is nondeterministic on one node is found without a request, and repaired`(node: Int) async throws
    {
        let (cluster, router) = try await self.cluster(faulty: [node])
        let shard = try await self.fill(cluster, router)
        // The rule strikes again at the scrub's own entries, so the repair is repeated.
        let isFound = await cluster.eventually(60) {
            ((try? await self.statistics(node, cluster))?.snapshotsInstalled ?? 0) > 0
        }
        #expect(isFound)
        #expect(try await self.statistics(node, cluster).scrubMismatches > 0)
        #expect(try await self.statistics(2, cluster).projectionsRebuilt == 0)
        // A replica that differs every time is not rebuilt without end.
        #expect(await cluster.eventually(60) { await self.result(of: shard, router) == .conflict })
        #expect(try await self.statistics(node, cluster).projectionsRebuilt <= 3)
        try await cluster.finish()
    }

    @Test func `if no two replicas agree, nothing is changed`() async throws {
        let (cluster, router) = try await self.cluster(faulty: [1, 2])
        let shard = try await self.fill(cluster, router)
        try await router.perform(Scrub(.request, of: shard))
        #expect(await cluster.eventually(30) { await self.result(of: shard, router) == .conflict })
        for number in 1...3 { #expect(try await self.statistics(number, cluster).projectionsRebuilt == 0) }
        try await cluster.finish()
    }

    @Test func `a conflict from before the start is checked again, and a new one is not`() async throws {
        let (cluster, router) = try await self.cluster(faulty: [])
        let shard: ShardID = cluster.shardMap.shard(of: .channel(self.channel))
        // The leader's own verdict may come first.
        let isLogged: Bool = await cluster.eventually(30) {
            do {
                try await router.perform(Scrub(.begin, of: shard))
                try await router.perform(Scrub(.conflict, of: shard))
                return true
            } catch {
                return false
            }
        }
        #expect(isLogged)
        #expect(await cluster.eventually(30) { await cluster.isAlike(3) })
        #expect(await self.result(of: shard, router) == .conflict)
        let host: ReplicationHost = try #require(cluster.member(InProcessCluster.id(1))).host
        let isDoubted: Bool = try await host.loop.submit { host.doubtsConflict(of: shard) }.get()
        #expect(!isDoubted)

        for number in 1...3 { await cluster.stop(number) }
        let restarted: ShardRouter = try await cluster.start(1).router
        for number in 2...3 { try await cluster.start(number) }
        #expect(await cluster.eventually(60) { await self.result(of: shard, restarted) == .ok })
        try await cluster.finish()
    }

    @Test func `a scrub is due after its interval`() async throws {
        let (cluster, router) = try await self.cluster(faulty: [])
        let shard = try await self.fill(cluster, router)
        try await router.perform(Scrub(.request, of: shard))
        #expect(await cluster.eventually(30) { await self.result(of: shard, router) == .ok })
        func time() async -> Timestamp? { await router.integrityHere().first { $0.shard == shard }?.scrub.last?.at }
        let first = try #require(await time())
        cluster.leap(milliseconds: RouterSettings().scrubMilliseconds)
        #expect(await cluster.eventually(30) { await time() ?? first > first })
        #expect(await self.result(of: shard, router) == .ok)
        try await cluster.finish()
    }
}
