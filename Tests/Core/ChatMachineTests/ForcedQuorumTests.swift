import ChatModel
import ClusterModel
import Placement
import Testing

@testable import ChatMachine

/// After `force-quorum` a shard goes on from a copy of its data that lacks the last entries. Others have heard of those.
@Suite struct ForcedQuorumTests {
    private static let people = 1...30 as ClosedRange<UInt64>

    /// A channel's shard, a copy of it, and the shard of all users, which hears of everything.
    private struct Shards {
        var channels = OutboxTests.source()
        var users = Rig()

        init() {
            for person in ForcedQuorumTests.people { self.users.apply(CreateUser(account(person))) }
            self.deliver()
        }

        /// As `OutboxDuty` does.
        @discardableResult
        mutating func deliver() -> [UserNotice] {
            var notices: [UserNotice] = []
            for entry in self.channels.machine.outbox {
                self.users.apply(ApplyEffect(entry))
                notices += self.users.effects.notices.map(\.1)
                let map = self.channels.machine.map
                self.channels.apply(OutboxDelivered(target: map.owner(of: entry.target), through: entry.position))
            }
            return notices
        }

        /// The copy takes the place of what was there: its log goes on behind a configuration of the new life.
        mutating func goOn(from copy: Rig, in life: GroupIncarnation) {
            self.channels = copy
            self.channels.index = copy.index.next()
            self.channels.machine.incarnation = life
        }

        func isMember(_ person: UInt64) -> Bool {
            self.users.answer(ListMemberships(user(person))) == .answer(.memberships([general]))
        }
    }

    @Test(arguments: [0, 1, 1_800_000_000, .max] as [UInt32])
    func `what a new life asks of others is not taken for what they have`(life: UInt32) throws {
        var shards = Shards()
        let copy = shards.channels
        // Lost with the other voters, but for what the users' shard has of it.
        for person in 21...25 as ClosedRange<UInt64> { shards.channels.apply(JoinChannel(general, by: actor(person))) }
        shards.channels.apply(LeaveChannel(general, by: actor(21)))
        shards.deliver()
        #expect(!shards.isMember(21) && shards.isMember(22) && shards.isMember(2))
        shards.goOn(from: copy, in: GroupIncarnation(life))
        shards.channels.apply(LeaveChannel(general, by: actor(2)))
        shards.channels.apply(JoinChannel(general, by: actor(21)))
        let head = try #require(shards.channels.machine.head(of: general))
        let notices = shards.deliver()
        // Within one life these positions have been applied already: this is what happened before lives were told apart.
        let isHeard = life > 0
        #expect(shards.isMember(2) == !isHeard)
        #expect(shards.isMember(21) == isHeard)
        #expect(notices == (isHeard ? [.channelLeft(general), .channelJoined(general, seq: head)] : []))
        #expect(shards.channels.machine.outbox.isEmpty)
    }

    @Test func `a copy that is brought back twice has a life of its own each time`() {
        var shards = Shards()
        let copy = shards.channels
        var now = Timestamp(milliseconds: 1_800_000_000_000)
        for _ in 1...3 {
            shards.goOn(from: copy, in: copy.machine.incarnation.next(at: now))
            for person in 21...25 as ClosedRange<UInt64> {
                shards.channels.apply(JoinChannel(general, by: actor(person)))
            }
            shards.channels.apply(LeaveChannel(general, by: actor(21)))
            shards.deliver()
            #expect(!shards.isMember(21) && shards.isMember(22))
            now = now.advanced(byMilliseconds: 60_000)
            shards.goOn(from: copy, in: copy.machine.incarnation.next(at: now))
            shards.channels.apply(JoinChannel(general, by: actor(21)))
            shards.deliver()
            #expect(shards.isMember(21))
            now = now.advanced(byMilliseconds: 60_000)
        }
    }

    @Test func `what was on its way when the quorum was lost is still applied once`() throws {
        var shards = Shards()
        shards.channels.apply(JoinChannel(general, by: actor(21)))
        let sent = try #require(shards.channels.machine.outbox.first)
        shards.users.apply(ApplyEffect(sent))
        // The copy does not know that it has arrived.
        shards.goOn(from: shards.channels, in: GroupIncarnation(1))
        let notices = shards.deliver()
        #expect(notices.isEmpty)
        #expect(shards.isMember(21))
    }

    @Test func `the first version's entries number their effects as they did`() throws {
        var rig = Rig(shard: ShardID(99), map: ShardMap(shardCount: 4))
        rig.rules = .first
        rig.machine.incarnation = GroupIncarnation(3)
        rig.create(general, "general", .public)
        #expect(rig.machine.outbox.map(\.position.index) == [rig.index])
        rig.rules = .second
        rig.apply(JoinChannel(general, by: actor(2)))
        let positions = rig.machine.outbox.map(\.position)
        #expect(positions.map(\.index.rawValue) == [1, 3 << 32 | 2] && positions == positions.sorted())
        // A command's answer waits for its effects by the same numbers.
        #expect(rig.machine.effectLanes(of: rig.index).map(\.through) == [positions[1]])
    }

    @Test func `lives rise, whatever the clock says`() {
        let life = GroupIncarnation(1_800_000_000)
        #expect(
            GroupIncarnation.founding.next(at: Timestamp(milliseconds: 1_700_000_000_999)).rawValue == 1_700_000_000)
        #expect(life.next(at: .zero).rawValue == 1_800_000_001)
        #expect(life.next(at: Timestamp(milliseconds: .min)).rawValue == 1_800_000_001)
        #expect(life.next(at: Timestamp(milliseconds: .max)).rawValue == .max)
    }
}
