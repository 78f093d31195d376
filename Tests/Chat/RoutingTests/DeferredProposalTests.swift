import ChatMachine
import ChatModel
import ChatService
import ClusterModel
import NIOCore
import Placement
import Testing

@testable import Replication
@testable import Routing

@Suite(.serialized) struct DeferredProposalTests {
    /// Without the timer, so that only the event under test can release a marker.
    private static func scene(voters: Int) async throws -> BackupScene {
        var settings = ReplicationSettings()
        settings.deferralMillisecondsMax = 3_600_000
        let scene = try await BackupScene(voters: voters, settings)
        try await scene.post("unread")
        return scene
    }

    private static func read(at router: ShardRouter) -> EventLoopFuture<ReadState> {
        let promise = router.loop.makePromise(of: ReadState.self)
        router.perform(ReadChannel(BackupScene.channel, seq: 1_000, by: BackupScene.alice), mayWait: true) { result in
            promise.completeWith(Result { try ReadChannel.answer(in: result) })
        }
        return promise.futureResult
    }

    private static func queued(in shard: ShardID, at host: ReplicationHost) async throws -> Int? {
        try await host.loop.submit { host.replicas[Int(shard.rawValue)]?.queuedProposals.count }.get()
    }

    @Test func `a query leaves markers waiting, and a message takes them along ahead of itself`() async throws {
        let scene = try await Self.scene(voters: 1)
        let marker = Self.read(at: scene.router)
        _ = try await scene.router.answer(GetChannel(BackupScene.channel, viewer: BackupScene.alice))
        #expect(try await Self.queued(in: scene.shard, at: scene.router.host) == 1)
        let message = try await scene.post("next")
        #expect(try await marker.get().readSeq == message.seq - 1)
        try await scene.finish()
    }

    @Test func `the timer releases markers each time`() async throws {
        let scene = try await BackupScene(voters: 1)
        for _ in 1...2 {
            let message = try await scene.post("unread")
            #expect(try await Self.read(at: scene.router).get().readSeq == message.seq)
        }
        try await scene.finish()
    }

    @Test func `a long queue does not wait`() async throws {
        let scene = try await Self.scene(voters: 1)
        for marker in (0...128).map({ _ in Self.read(at: scene.router) }) {
            #expect(try await marker.get().unread == 0)
        }
        try await scene.finish()
    }

    @Test func `the end of a backup's cut releases markers`() async throws {
        let scene = try await Self.scene(voters: 1)
        let (marker, host) = (Self.read(at: scene.router), scene.router.host)
        host.loop.execute { host.serve(CutRequest.hold(round: 1, milliseconds: 10)) { _ in } }
        #expect(try await marker.get().unread == 0)
        try await scene.finish()
    }

    @Test func `a marker follows a leadership that moves`() async throws {
        let scene = try await Self.scene(voters: 3)
        let node = try #require(await scene.router.leader(of: scene.shard))
        let leader = try #require(scene.cluster.member(node))
        let (marker, host) = (Self.read(at: leader.router), leader.host)
        #expect(try await Self.queued(in: scene.shard, at: host) == 1)
        host.loop.execute { host.transferLeaderships() }
        #expect(try await marker.get().unread == 0)
        #expect(try await Self.queued(in: scene.shard, at: host) == 0)
        try await scene.finish()
    }

    @Test func `only a batch with a waiting command differs from the released form`() throws {
        let command = ReadChannel(BackupScene.channel, seq: 1, by: BackupScene.alice)
        var items = (1...2).map { CommandBatch.Item(request: $0, shard: ShardID(1), command: command) }
        let plain = CommandBatch(from: InProcessCluster.id(1), commands: items).encoded
        #expect(try CommandBatch(encoded: plain).commands.map(\.mayWait) == [false, false])
        items[1].mayWait = true
        let flagged = CommandBatch(from: InProcessCluster.id(1), commands: items).encoded
        #expect(flagged == plain + [0, 1])
        #expect(try CommandBatch(encoded: flagged).commands.map(\.mayWait) == [false, true])
    }
}
