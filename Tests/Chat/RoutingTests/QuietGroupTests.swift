import ChatMachine
import ChatModel
import ChatService
import ClusterModel
import NIOCore
import Placement
import Testing

@testable import Replication
@testable import Routing

@Suite(.serialized) struct QuietGroupTests {
    private let alice = Principal(
        user: UserID(high: 1, low: 1), role: .member, session: SessionID(high: 1, low: 1))
    private let channel = ChannelID(high: 9, low: 9)

    /// Three nodes that vote on every shard, and a channel.
    private func grown() async throws -> InProcessCluster {
        let cluster = try InProcessCluster()
        let first = try await cluster.start(1, founding: true)
        #expect(await cluster.eventually { first.host.loopLeaderCount() == cluster.shardMap.shardCount + 1 })
        for number in 1...3 {
            if number > 1 { try await cluster.start(number) }
            #expect(try await first.router.result(RegisterNode(cluster.record(number))) == .done)
            #expect(try await first.router.result(ActivateNodes([InProcessCluster.id(number)])) == .done)
        }
        #expect(await cluster.eventually(30) { await cluster.isAlike(3) })
        _ = try await first.router.perform(
            CreateNamedChannel(
                NewChannel(id: self.channel, name: "general", folded: "general", type: .public, topic: ""),
                by: self.alice))
        return cluster
    }

    private func quiet(_ cluster: InProcessCluster) async -> Int {
        var count = 0
        for node in cluster.connected {
            guard let host = cluster.member(node)?.host else { continue }
            count += (try? await host.loop.submit { host.quietReplicaCount }.get()) ?? 0
        }
        return count
    }

    private func say(_ text: String, at node: Int, of cluster: InProcessCluster) async -> Bool {
        let message = PostMessage(
            self.channel, MessageContent(text: text, clientID: nil, thread: nil), by: self.alice, nil)
        guard let router = cluster.member(InProcessCluster.id(node))?.router,
            case .message? = try? await router.result(message)
        else { return false }
        return true
    }

    @Test func `all groups of an idle cluster fall quiet and keep their leaders, and one that is spoken to answers`()
        async throws
    {
        let cluster = try await self.grown()
        let replicas = 3 * (cluster.shardMap.shardCount + 1)
        #expect(await cluster.eventually(30) { await self.quiet(cluster) == replicas })
        #expect(await self.say("hello", at: 2, of: cluster))
        #expect(await cluster.eventually { await self.quiet(cluster) == replicas })
        // Leaderships go to the preferred nodes first.
        #expect(
            await cluster.eventually(30) {
                let elections = await self.elections(cluster)
                // Longer than any follower waits for a leader that has gone.
                try? await Task.sleep(for: .seconds(3))
                guard await self.quiet(cluster) == replicas else { return false }
                return await self.elections(cluster) == elections
            })
        #expect(await self.say("still here?", at: 3, of: cluster))
        try await cluster.finish()
    }

    @Test func `a message does not wake its group`() async throws {
        let cluster = try await self.grown()
        let replicas = 3 * (cluster.shardMap.shardCount + 1)
        // On a busy machine a message can be late, which wakes the group for good reason.
        #expect(
            await cluster.eventually(60) {
                guard await self.quiet(cluster) == replicas else { return false }
                let quieted = await self.sum(cluster) { $0.groupsQuieted }
                guard await self.say("hello", at: 2, of: cluster), await self.quiet(cluster) == replicas else {
                    return false
                }
                return await self.sum(cluster) { $0.groupsQuieted } == quieted
            })
        try await cluster.finish()
    }

    @Test func `a follower that missed a message of a quiet group gets it`() async throws {
        let cluster = try await self.grown()
        let replicas = 3 * (cluster.shardMap.shardCount + 1)
        #expect(await cluster.eventually(30) { await self.quiet(cluster) == replicas })
        let shard = cluster.shardMap.shard(of: .channel(self.channel))
        let host = cluster.member(InProcessCluster.id(1))!.host
        let leader = Int(try #require(try await host.loop.submit { host.leader(of: shard) }.get()).low)
        let follower = leader % 3 + 1
        cluster.cut(follower)
        #expect(await self.say("missed", at: leader, of: cluster))
        cluster.join(follower)
        #expect(await cluster.eventually(30) { await cluster.isAlike(3) })
        try await cluster.finish()
    }

    @Test func `a node that falls silent loses the quiet groups that it led`() async throws {
        let cluster = try await self.grown()
        let replicas = 3 * (cluster.shardMap.shardCount + 1)
        #expect(await cluster.eventually(30) { await self.quiet(cluster) == replicas })
        let shard = cluster.shardMap.shard(of: .channel(self.channel))
        let host = cluster.member(InProcessCluster.id(1))!.host
        let leader = try #require(try await host.loop.submit { host.leader(of: shard) }.get())
        cluster.cut(Int(leader.low))
        let left = cluster.connected
        #expect(left.count == 2)
        #expect(
            await cluster.eventually(10) {
                guard let host = cluster.member(left[0])?.host else { return false }
                let next = try? await host.loop.submit { host.leader(of: shard) }.get()
                return next != nil && next != leader
            })
        #expect(await self.say("anybody here?", at: Int(left[0].low), of: cluster))
        try await cluster.finish()
    }

    /// The new leader's log displaces what the old one had accepted, and the group falls quiet behind that place.
    @Test(.timeLimit(.minutes(2)))
    func `a leader that was cut off answers what it had accepted`() async throws {
        let cluster = try await self.grown()
        let shard = cluster.shardMap.shard(of: .channel(self.channel))
        let first = cluster.member(InProcessCluster.id(1))!.host
        let leader = try #require(try await first.loop.submit { first.leader(of: shard) }.get())
        let old = cluster.member(leader)!
        let number = Int(leader.low)
        cluster.cut(number)
        let message = PostMessage(
            self.channel, MessageContent(text: "to nobody", clientID: nil, thread: nil), by: self.alice, nil)
        let answer = Task { try? await old.router.result(message) }
        let left = cluster.member(cluster.connected[0])!.host
        #expect(
            await cluster.eventually {
                let next = try? await left.loop.submit { left.leader(of: shard) }.get()
                return next != nil && next != leader
            })
        cluster.join(number)
        _ = await answer.value
        #expect(await cluster.eventually(30) { await cluster.isAlike(3) })
        try await cluster.finish()
    }

    private func elections(_ cluster: InProcessCluster) async -> UInt64 { await self.sum(cluster) { $0.electionsWon } }

    private func sum(
        _ cluster: InProcessCluster, _ figure: @escaping @Sendable (ReplicationStatistics) -> UInt64
    ) async -> UInt64 {
        var count: UInt64 = 0
        for node in cluster.connected {
            guard let host = cluster.member(node)?.host else { continue }
            count += (try? await host.loop.submit { figure(host.statistics) }.get()) ?? 0
        }
        return count
    }
}
