import ChatMachine
import ChatModel
import ChatService
import ClusterModel
import NIOCore
import Placement
import Testing

@testable import Replication
@testable import Routing

@Suite(.serialized) struct RowUrgencyTests {
    private enum Urgency { case none, forReads, pressing }

    private let alice = BackupScene.alice

    private func urgency(of command: any Command, in scene: BackupScene) async throws -> Urgency {
        let (host, place) = (scene.router.host, Int(scene.cluster.shardMap.shard(of: command.shardKey).rawValue))
        let before = try await host.loop.submit { host.replicas[place]!.appliedIndex }.get()
        _ = try await scene.router.result(command)
        return try await host.loop.submit {
            let replica = host.replicas[place]!
            return replica.pressingIndex > before ? .pressing : replica.historyIndex > before ? .forReads : .none
        }.get()
    }

    @Test func `a page waits for a reaction and for no marker, and a deletion is pressing`() async throws {
        let scene = try await BackupScene(voters: 1)
        let message = try await scene.post("hello")
        #expect(try await self.urgency(of: React(message, emoji: "👍", by: self.alice), in: scene) == .forReads)
        #expect(try await self.urgency(of: ReadChannel(message.channel, seq: 99, by: self.alice), in: scene) == .none)
        let deletion = DeleteMessage(message, asModerator: false, by: self.alice)
        #expect(try await self.urgency(of: deletion, in: scene) == .pressing)
        try await scene.finish()
    }

    @Test func `renewals and inbox entries wait, and what ends a session does not`() async throws {
        let scene = try await BackupScene(voters: 1)
        let (user, now) = (self.alice.user, Timestamp.wallClock)
        let record = UserRecord(
            id: user, username: "alice", displayName: "Alice", email: nil, role: .member, passwordHash: "",
            createdAt: .zero)
        _ = try await scene.router.perform(CreateUser(record))
        for number in UInt64(1)...2 {
            let session = SessionRecord(
                id: SessionID(high: 1, low: number), user: user, generation: 1, rotatedAt: now, createdAt: now,
                expiresAt: now.advanced(byMilliseconds: 86_400_000))
            _ = try await scene.router.perform(StartSessionOn(session, SessionDetail(userAgent: "", address: "")))
        }
        func renewal(_ generation: UInt64) -> any Command {
            RotateSession(user, self.alice.session, generation: generation)
        }
        func effect(_ ordinal: UInt32, _ effect: ShardEffect) -> any Command {
            let position = OutboxPosition(index: LogIndex(1_000), ordinal: ordinal)
            return ApplyEffect(OutboxEntry(source: .directory, position: position, target: .user(user), effect: effect))
        }
        let mention = ShardEffect.notify(
            try await scene.post("hello"), .mention, actor: UserID(high: 2, low: 2), at: now, [user])
        #expect(try await self.urgency(of: effect(1, mention), in: scene) == .forReads)
        #expect(try await self.urgency(of: renewal(1), in: scene) == .none)
        #expect(try await self.urgency(of: renewal(2), in: scene) == .none)
        #expect(try await self.urgency(of: renewal(1), in: scene) == .pressing)
        #expect(try await self.urgency(of: effect(2, .endAllSessions), in: scene) == .pressing)
        try await scene.finish()
    }

    @Test func `no row that a page shows is outside the history`() throws {
        let shown = MessageOverlay.Source.allCases.map(\.place).filter { !$0.isItem }.map(\.kind)
        for kind in try shown.map({ try #require(RecordKind(rawValue: $0)) }) + [.emojiNames] {
            #expect(!RowChange.put(kind: kind, key: [], value: []).isOutsideHistory)
            #expect(!RowChange.delete(kind: kind, key: []).isOutsideHistory)
        }
    }
}
