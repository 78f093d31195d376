import ChatMachine
import ChatModel
import ChatService
import ClusterModel
import Placement
import Synchronization
import Testing

@testable import Replication
@testable import Routing

@Suite(.serialized) struct ReadBatchTests {
    private let alice = Principal(user: UserID(high: 1, low: 1), role: .member, session: SessionID(high: 1, low: 1))
    private let channels = (1...12).map { ChannelID(high: 5, low: UInt64($0)) }
    private let hold = ReaderHold()

    /// Three nodes at the first data version, and one of them that does not lead all shards of `channels`.
    private func cluster() async throws -> (InProcessCluster, ShardRouter) {
        let cluster = try InProcessCluster()
        var members: [InProcessCluster.Member] = []
        for number in 1...3 {
            let platform = HeldPlatform(base: DiskPlatform(directory: cluster.folder(number)), hold: self.hold)
            members.append(try await cluster.start(number, founding: number == 1, on: platform))
            let (first, record) = (members[0].router, cluster.record(number))
            #expect(await cluster.eventually { (try? await first.result(RegisterNode(record))) == .done })
            let start = NodeStart(
                node: record.id, boot: record.boot, nonce: 7, address: record.address, clientAddress: "",
                versions: .current)
            _ = try await first.result(StartNode(start))
            #expect(try await first.result(ActivateNodes([record.id])) == .done)
        }
        #expect(await cluster.eventually(30) { await cluster.isAlike(3) })
        for id in self.channels {
            let channel = NewChannel(id: id, name: "c\(id.low)", folded: "c\(id.low)", type: .public, topic: "")
            _ = try await members[0].router.perform(CreateNamedChannel(channel, by: self.alice))
            let content = MessageContent(text: "Hello", clientID: nil, thread: nil)
            _ = try await members[0].router.perform(PostMessage(id, content, by: self.alice, nil))
        }
        let asker = try #require(members.min { $0.host.loopLeaderCount() < $1.host.loopLeaderCount() })
        return (cluster, asker.router)
    }

    /// The sizes of the calls that it takes to read each channel, and one that does not exist.
    private func calls(_ cluster: InProcessCluster, _ router: ShardRouter) async -> [Int] {
        var reads = ReadSet()
        let missing = reads.add(GetChannel(ChannelID(high: 9, low: 9), viewer: self.alice))
        let names = self.channels.map { reads.add(GetChannel($0, viewer: self.alice)).map { $0.channel.name } }
        _ = cluster.takeReadCalls()
        let results = await router.results(of: reads)
        #expect(names.map { try? results[$0].get() } == self.channels.map { "c\($0.low)" })
        #expect(throws: ServiceError.refused(.notFound)) { try results[missing].get() }
        return cluster.takeReadCalls()
    }

    private func finalize(_ cluster: InProcessCluster, _ router: ShardRouter) async throws {
        #expect(try await router.result(SetActiveVersion(.fifth)) == .done)
        // Leaders may still move, and a read that meets a move is retried by itself.
        #expect(await cluster.eventually { (1...2).contains(await self.calls(cluster, router).count) })
    }

    @Test func `each node gets one call, but only from data version 5`() async throws {
        let (cluster, router) = try await self.cluster()
        let before = await self.calls(cluster, router)
        #expect(before.count > 2 && before.allSatisfy { $0 == 1 })
        try await self.finalize(cluster, router)
        try await cluster.finish()
    }

    @Test func `an optional read that waits for the disk keeps no other from its answer`() async throws {
        let (cluster, router) = try await self.cluster()
        try await self.finalize(cluster, router)
        var reads = ReadSet()
        let pairs = self.channels.map { channel in
            (
                history: reads.add(GetHistory(channel, viewer: self.alice, .newest, limit: 10), isOptional: true),
                view: reads.add(GetChannel(channel, viewer: self.alice))
            )
        }
        self.hold.begin()
        let results = await router.results(of: reads)
        self.hold.end()
        for pair in pairs {
            #expect(throws: ServiceError.unavailable(retryAfterSeconds: 1)) { try results[pair.history].get() }
            #expect(throws: Never.self) { try results[pair.view].get() }
        }
        try await cluster.finish()
    }
}

/// Keeps reads from the threads that would do them.
private final class ReaderHold: Sendable {
    private let held = Mutex<[@Sendable () -> Void]?>(nil)

    func begin() { self.held.withLock { $0 = [] } }
    func end() { for submit in self.held.withLock({ $0.take() }) ?? [] { submit() } }
    func pass(_ submit: @escaping @Sendable () -> Void) {
        if self.held.withLock({ $0?.append(submit) == nil }) { submit() }
    }
}

private struct HeldPlatform: ForwardingPlatform {
    let base: DiskPlatform
    let hold: ReaderHold

    var readerPool: any WorkPool { HeldPool(base: self.base.readerPool, hold: self.hold) }
}

private struct HeldPool: WorkPool {
    let base: any WorkPool
    let hold: ReaderHold

    func start() { self.base.start() }
    func submit(_ work: @escaping @Sendable () -> Void) { self.hold.pass { self.base.submit(work) } }
    func shutdown() async { await self.base.shutdown() }
}
