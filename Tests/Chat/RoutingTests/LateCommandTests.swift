import ChatMachine
import ChatModel
import ChatService
import ClusterModel
import NIOCore
import Placement
import Testing

@testable import Replication
@testable import Routing

/// Nodes of data version 6. Alice owns a private channel, and `asked` does not lead its shard.
private struct Scene {
    let cluster: InProcessCluster
    let channel = ChannelID(high: 7, low: 8)
    let alice = Principal(user: UserID(high: 1, low: 1), role: .member, session: SessionID(high: 1, low: 1))
    let bob = Principal(user: UserID(high: 2, low: 2), role: .member, session: SessionID(high: 2, low: 2))
    let leader: InProcessCluster.Member
    let asked: InProcessCluster.Member

    init(nodes: Int = 3) async throws {
        let cluster = try InProcessCluster()
        let first = try await cluster.start(1, founding: true)
        #expect(await cluster.eventually { first.host.loopLeaderCount() == cluster.shardMap.shardCount + 1 })
        for number in 1...nodes {
            if number > 1 { try await cluster.start(number) }
            #expect(try await first.router.result(RegisterNode(cluster.record(number))) == .done)
            let record = cluster.record(number)
            let start = NodeStart(
                node: record.id, boot: record.boot, nonce: 7, address: record.address, clientAddress: "",
                versions: .current)
            _ = try await first.router.result(StartNode(start))
            #expect(try await first.router.result(ActivateNodes([InProcessCluster.id(number)])) == .done)
        }
        #expect(try await first.router.result(SetActiveVersion(.sixth)) == .done)
        let members = (1...nodes).compactMap { cluster.member(InProcessCluster.id($0)) }
        #expect(await cluster.eventually(30) { await cluster.isAlike(nodes) })
        #expect(
            await cluster.eventually { members.allSatisfy { $0.router.directory.registry.activeVersion == .sixth } })
        _ = try await first.router.perform(
            CreateNamedChannel(
                NewChannel(id: self.channel, name: "cellar", folded: "cellar", type: .private, topic: ""),
                by: self.alice))
        let shard = first.router.shard(of: self.channel)
        let group = try #require(await first.router.clusterStatus().shards.first { $0.id == shard })
        self.cluster = cluster
        self.leader = try #require(members.first { $0.router.nodeID == group.leader })
        // Leadership may still move, but only to the node that the ring prefers.
        self.asked = members.first { ![group.leader, group.ideal.first].contains($0.router.nodeID) } ?? first
    }

    func post(_ text: String, by author: Principal) -> PostMessage {
        PostMessage(self.channel, MessageContent(text: text, clientID: nil, thread: nil), by: author, nil)
    }

    /// Lets the held commands arrive, and returns the number of the channel's events once the log has decided them.
    func eventsAfterRelease() async throws -> UInt64 {
        #expect(self.cluster.releaseCommands() == 1)
        return try await self.leader.router.perform(self.post("last", by: self.alice)).seq - 1
    }
}

@Suite(.serialized) struct LateCommandTests {
    @Test func `a copy that arrives after the opposite command changes nothing`() async throws {
        let scene = try await Scene()
        scene.cluster.holdCommands()
        _ = try await scene.asked.router.perform(AddMember(scene.channel, scene.bob.user, by: scene.alice))
        let left = try await scene.leader.router.perform(RemoveMember(scene.channel, scene.bob.user, by: scene.alice))
        #expect(try await scene.eventsAfterRelease() == left.seq)
        try await scene.cluster.finish()
    }

    @Test func `a refusal is final, although an earlier copy arrives when it would succeed`() async throws {
        let scene = try await Scene()
        scene.cluster.holdCommands()
        #expect(try await scene.asked.router.result(scene.post("let me in", by: scene.bob)) == .refused(.notFound))
        let joined = try await scene.leader.router.perform(AddMember(scene.channel, scene.bob.user, by: scene.alice))
        #expect(try await scene.eventsAfterRelease() == joined.seq)
        try await scene.cluster.finish()
    }

    @Test func `a second copy gets the answer of the first`() async throws {
        let scene = try await Scene(nodes: 1)
        let ticket = Ticket(sender: InProcessCluster.id(9), run: TicketRun(rawValue: 1), number: 0, floor: 0)
        let logged = LoggedCommand(at: .wallClock, command: scene.post("once", by: scene.alice))
        let (host, shard) = (scene.leader.host, scene.leader.router.shard(of: scene.channel))
        var answers: [UInt64?] = []
        for _ in 1...2 {
            let promise = host.loop.makePromise(of: UInt64?.self)
            host.loop.execute {
                host.propose(shard, .command(logged), ticket: ticket) { outcome in
                    guard case .applied(.message(let event)) = outcome else { return promise.succeed(nil) }
                    promise.succeed(event.seq)
                }
            }
            answers.append(try await promise.futureResult.get())
        }
        #expect(answers == [2, 2])
        #expect(try await scene.leader.router.perform(scene.post("next", by: scene.alice)).seq == 3)
        try await scene.cluster.finish()
    }

    @Test func `a node that restarts with an earlier clock is served at once`() async throws {
        let scene = try await Scene()
        #expect(try await scene.asked.router.perform(scene.post("before", by: scene.alice)).seq == 2)
        let number = Int(scene.asked.router.nodeID.low)
        await scene.cluster.stop(number)
        scene.cluster.leap(milliseconds: -3_600_000)
        let restarted = try await scene.cluster.start(number)
        #expect(await scene.cluster.eventually(30) { await scene.cluster.isAlike(3) })
        #expect(try await restarted.router.perform(scene.post("after", by: scene.alice)).seq == 3)
        try await scene.cluster.finish()
    }

    @Test func `the floor is the lowest number that waits`() {
        var book = TicketBook(run: TicketRun(rawValue: 1))
        let stubs = (0..<4).map { _ in book.issue() }
        var floors: [UInt64] = []
        for place in [1, 0, 2] {
            book.settle(stubs[place])
            floors.append(book.ticket(for: stubs[3], of: InProcessCluster.id(1)).floor)
        }
        #expect(floors == [0, 2, 3])
    }
}
