import ChatModel
import ClusterModel
import MemoryProjection
import Testing

@testable import ChatMachine

/// Linus is the bot. He is in no channel at first.
@Suite struct SubscriptionTests {
    private static let id = HookID(subscriptionOf: user(linus))

    private static func hook(_ events: EventKinds) -> OutgoingHook {
        var settings = AppSettings()
        settings.eventKinds = events
        let secrets = AppSecrets(id: 1, botToken: .zero, appToken: .zero, signingSecret: "s")
        return OutgoingHook(
            subscriptionOf: BotApp(bot: user(linus), settings: settings, secrets: secrets, createdAt: .zero))
    }

    private static func rig(_ events: EventKinds = EventKinds(.messageCreated), from rig: Rig = .withRooms()) -> Rig {
        var rig = rig
        rig.receive(.hookChanged(Self.hook(events)), for: .shard(ShardID(1)))
        return rig
    }

    @discardableResult
    private static func post(in channel: ChannelID = general, _ rig: inout Rig) throws -> UInt64 {
        try #require(rig.apply(PostMessage(channel, content("a"), by: actor(ada), nil)).event).seq
    }

    private static func report(through seq: UInt64, in channel: ChannelID = general, _ rig: inout Rig) {
        rig.apply(HooksDelivered([HookReport(hook: Self.id, channel: channel, through: seq, deliveries: [])]))
    }

    private static func heard(_ seqs: [UInt64], in channel: ChannelID = general, _ rig: inout Rig) -> [UInt64] {
        let hearing = rig.machine.hearing(of: Self.id, in: channel)
        return seqs.filter { hearing?.wasMember(at: $0) == true }
    }

    private static func lanes(_ rig: Rig) -> [HookQueue.Lane] { rig.machine.hookQueues.flatMap(\.lanes) }

    @Test func `a channel without the bot stores nothing for it`() throws {
        var rig = Self.rig()
        try Self.post(&rig)
        #expect(!rig.effects.hasHookNews && Self.lanes(rig).isEmpty && rig.machine.subscribers.isEmpty)
    }

    @Test func `a new subscription finds the channels that the bot is in`() throws {
        var rig = Rig.withRooms()
        rig.apply(AddMember(secret, user(linus), by: actor(ada)))
        try Self.post(in: secret, &rig)
        rig = Self.rig(from: rig)
        let seq = try Self.post(in: secret, &rig)
        #expect(Self.lanes(rig) == [HookQueue.Lane(channel: secret, next: seq)])
        #expect(try rig.restored() == rig.machine)
    }

    @Test func `a backlog leaves out what happened while the bot was away`() throws {
        var rig = Self.rig()
        var seqs = [try Self.post(&rig)]
        for command in [JoinChannel(general, by: actor(linus)), LeaveChannel(general, by: actor(linus))]
            as [any Command]
        {
            rig.apply(command)
            seqs.append(try Self.post(&rig))
        }
        rig.apply(JoinChannel(general, by: actor(linus)))
        seqs.append(try Self.post(&rig))
        #expect(Self.heard(seqs, &rig) == [seqs[1], seqs[3]])
        #expect(try rig.restored() == rig.machine)
    }

    @Test func `a bot that has left is forgotten with its last event, and its absence stays unheard`() throws {
        var rig = Self.rig()
        rig.apply(JoinChannel(general, by: actor(linus)))
        try Self.post(&rig)
        let left = try #require(rig.apply(LeaveChannel(general, by: actor(linus))).membershipSeq)
        let missed = try Self.post(&rig)
        Self.report(through: left, &rig)
        #expect(Self.lanes(rig).isEmpty && rig.machine.subscribers.isEmpty)
        rig.apply(JoinChannel(general, by: actor(linus)))
        let later = try Self.post(&rig)
        #expect(Self.heard([missed, later], &rig) == [later])
        #expect(try rig.restored() == rig.machine)
    }

    @Test func `many absences are merged, and none is forgotten`() throws {
        var rig = Self.rig()
        var (missed, last) = ([UInt64](), UInt64(0))
        for _ in 0..<40 {
            rig.apply(JoinChannel(general, by: actor(linus)))
            last = try Self.post(&rig)
            rig.apply(LeaveChannel(general, by: actor(linus)))
            missed.append(try Self.post(&rig))
        }
        #expect(Self.heard(missed + [last], &rig) == [last])
        #expect(rig.machine.subscriber(Self.id, in: general)?.absences.count == 16)
    }

    @Test func `a new public channel is heard once, and a private one never`() throws {
        var rig = Self.rig([.channelCreated, EventKinds(.messageCreated)])
        rig.create(channel(7), "open", .public)
        rig.create(channel(8), "closed", .private)
        let seq = try Self.post(in: channel(7), &rig)
        #expect(Self.lanes(rig) == [HookQueue.Lane(channel: channel(7), next: 1)])
        #expect(Self.heard([1, seq], in: channel(7), &rig) == [1])
        Self.report(through: 1, in: channel(7), &rig)
        #expect(rig.machine.subscribers.isEmpty)
    }

    @Test func `account events are stored only while someone asks for them`() throws {
        var rig = Rig.withRooms()
        rig.apply(Initialise(DirectoryTests.secrets, .open))
        rig.signUp(ada)
        #expect(rig.machine.accountEvents.isEmpty)
        rig = Self.rig(.accountCreated, from: rig)
        rig.signUp(grace)
        #expect(rig.machine.accountEvents(after: 0, limit: 5).map(\.actor) == [user(grace)])
        #expect(Self.lanes(rig) == [HookQueue.Lane(channel: .accounts, next: 1)])
        #expect(try rig.restored() == rig.machine)
        Self.report(through: 1, in: .accounts, &rig)
        #expect(Self.lanes(rig).isEmpty)
    }

    @Test func `removing the subscription removes all that it stored`() throws {
        var rig = Self.rig()
        rig.apply(JoinChannel(general, by: actor(linus)))
        try Self.post(&rig)
        var ended = Self.hook([])
        ended.channels = []
        rig.receive(.hookChanged(ended), for: .shard(ShardID(1)))
        #expect(rig.machine.hookQueues.isEmpty && rig.machine.subscribers.isEmpty)
        #expect(try rig.restored() == rig.machine)
    }
}
