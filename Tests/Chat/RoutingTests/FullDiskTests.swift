import ChatMachine
import ChatModel
import ChatService
import ClusterModel
import NIOCore
import Placement
import Projections
import Replication
import Synchronization
import Testing

@testable import Routing

/// A real host whose projections find no room on their disk, while its log does.
@Suite(.serialized) struct FullDiskTests {
    private let alice = Principal(user: UserID(high: 1, low: 1), role: .member, session: SessionID(high: 1, low: 1))
    private let channel = ChannelID(high: 77, low: 5)

    private func post(_ number: Int, _ router: ShardRouter) async throws -> CommandResult {
        let key = IdempotencyKey(user: self.alice.user, key: "m\(number)", fingerprint: 1)
        let content = MessageContent(text: "m\(number)", clientID: nil, thread: nil)
        return try await router.result(PostMessage(self.channel, content, by: self.alice, key))
    }

    private func history(
        _ router: ShardRouter, _ consistency: Consistency = .linearizable
    ) async throws(ServiceError) -> QueryAnswer {
        try await router.ask(
            GetHistory(self.channel, viewer: self.alice, .newest, limit: 50), consistency: consistency)
    }

    @Test(.timeLimit(.minutes(1)))
    func `a read that waits for room is refused in time, and what was acknowledged is there once there is room`()
        async throws
    {
        let cluster = try InProcessCluster()
        let disk = Disk()
        let node = try await cluster.start(1, founding: true, on: FullDiskPlatform(cluster.folder(1), disk))
        #expect(await cluster.eventually { node.host.loopLeaderCount() == cluster.shardMap.shardCount + 1 })
        _ = try await node.router.perform(
            CreateNamedChannel(
                NewChannel(id: self.channel, name: "attic", folded: "attic", type: .public, topic: ""), by: self.alice))
        _ = try await self.post(1, node.router)
        _ = try await self.history(node.router)

        disk.isFull = true
        let taken = try await self.post(2, node.router)
        guard case .message(let event) = taken else { Issue.record("\(taken)"); return }
        let began = ContinuousClock.now
        do {
            let answer = try await self.history(node.router)
            Issue.record("\(answer)")
        } catch ServiceError.unavailable {}
        let waited = ContinuousClock.now - began
        // Not at once, since there may be room in a moment; and not for as long as there is none.
        #expect(waited > .seconds(1), "\(waited)")
        #expect(disk.refusals > 0)
        // Who asks for no more sees what had found room.
        guard case .views(let past, _) = try await self.history(node.router, .local) else {
            Issue.record("no messages")
            return
        }
        #expect(past.map(\.id.seq) == [event.seq - 1])

        disk.isFull = false
        #expect(
            await cluster.eventually(20) {
                guard case .views(let views, let head) = try? await self.history(node.router) else { return false }
                return head == event.seq && views.last?.id.seq == event.seq
            })
        try await cluster.finish()
    }

    @Test(.timeLimit(.minutes(3)))
    func `a full node that is given replicas stays up, and takes them once there is space`() async throws {
        let cluster = try InProcessCluster()
        cluster.failures.withLock { $0 = [] }
        let groupCount: Int = Array(cluster.shardMap.shardsAndDirectory).count
        let first = try await cluster.start(1, founding: true)
        #expect(await cluster.eventually { first.host.loopLeaderCount() == cluster.shardMap.shardCount + 1 })
        try await cluster.start(2)
        let disk = Disk()
        disk.isFull = true
        let full: ReplicationHost = try await cluster.start(3, on: FullDiskPlatform(cluster.folder(3), disk)).host
        for number in 1...3 {
            #expect(try await first.router.result(RegisterNode(cluster.record(number))) == .done)
            #expect(try await first.router.result(ActivateNodes([InProcessCluster.id(number)])) == .done)
        }
        let hasRetriedAndSteppedBack: Bool = await cluster.eventually(30) {
            let isFull: Bool? = try? await full.loop.submit { full.diskState == .full }.get()
            return isFull == true && disk.refusals > groupCount
        }
        #expect(hasRetriedAndSteppedBack)

        disk.isFull = false
        #expect(await cluster.eventually(60) { await cluster.isAlike(3) })
        let failures: [String]? = cluster.failures.withLock { $0 }
        #expect(failures == [])
        try await cluster.finish()
    }
}

private final class Disk: Sendable {
    private let state = Mutex((isFull: false, refusals: 0))
    var isFull: Bool {
        get { self.state.withLock { $0.isFull } }
        set { self.state.withLock { $0.isFull = newValue } }
    }
    var refusals: Int { self.state.withLock { $0.refusals } }

    func demandRoom(_ path: String) throws(ProjectionError) {
        let isFull = self.state.withLock { state in
            if state.isFull { state.refusals += 1 }
            return state.isFull
        }
        if isFull { throw .diskFull(path: path) }
    }
}

private struct FullDiskPlatform: ForwardingPlatform {
    let base: DiskPlatform
    private let disk: Disk

    init(_ directory: String, _ disk: Disk) {
        self.base = DiskPlatform(directory: directory)
        self.disk = disk
    }

    func openProjection(of shard: ShardID, checksums: Bool) throws(ProjectionError) -> any ReplicaProjection {
        let path: String = "shard \(shard)"
        try self.disk.demandRoom(path)
        return FullDiskProjection(try self.base.openProjection(of: shard, checksums: checksums), path, self.disk)
    }
}

/// Writes nothing while the disk is full, as SQLite does.
private final class FullDiskProjection: ForwardingProjection {
    let base: any ReplicaProjection
    private let path: String
    private let disk: Disk

    init(_ base: any ReplicaProjection, _ path: String, _ disk: Disk) {
        self.base = base
        self.path = path
        self.disk = disk
    }

    func write(
        _ rows: QueuedRows, after: LogIndex?, appliedIndex: LogIndex, stateHash: UInt64
    ) throws(ProjectionError) {
        try self.disk.demandRoom(self.path)
        try self.base.write(rows, after: after, appliedIndex: appliedIndex, stateHash: stateHash)
    }
    func index() throws(ProjectionError) -> Bool {
        try self.disk.demandRoom(self.path)
        return try self.base.index()
    }
}
