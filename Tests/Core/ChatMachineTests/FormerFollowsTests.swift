import ChatModel
import ClusterModel
import Testing

@testable import ChatMachine

/// Between leaving a channel and the last step, a member's old follows count for nothing.
@Suite struct FormerFollowsTests {
    /// Grace follows a thread with an unread reply in each of more pages than one step takes, and then leaves.
    private static func afterLeaving() -> (rig: Rig, roots: [MessageID]) {
        var rig: Rig = Rig.withRooms()
        var roots: [MessageID] = []
        for _ in 0..<PageBudget.pagesMax + 3 {
            let root: MessageID = rig.post("look", by: ada, naming: [grace])
            rig.post("more", by: ada, thread: root)
            roots.append(root)
            rig.fillPage()
        }
        rig.apply(LeaveChannel(general, by: actor(grace)))
        return (rig, roots)
    }

    private static func stored(_ rig: Rig) -> [UInt64]? {
        rig.machine.channels[general]?.content.roots(followedBy: user(grace))
    }

    private static func listed(_ rig: Rig) -> [MessageID] {
        rig.machine.followedThreads(in: [general], by: actor(grace), isUnreadOnly: false, before: nil, limit: 50)
            .threads.map(\.root)
    }

    @Test(arguments: [false, true])
    func `an old follow notifies nobody and is in no list`(joinsAgain: Bool) throws {
        var (rig, roots) = Self.afterLeaving()
        if joinsAgain { rig.apply(JoinChannel(general, by: actor(grace))) }
        #expect(Self.stored(rig) == roots.map(\.seq))
        rig.post("news", by: ada, thread: roots[0])
        #expect(!rig.effects.notices.contains { $0.0 == user(grace) })
        #expect(Self.listed(rig).isEmpty)
        #expect(rig.machine.unreadThreads(in: [general], by: actor(grace), limit: 200).isEmpty)
        #expect(try rig.restored() == rig.machine)
    }

    @Test func `the steps spare what someone follows after joining again, also across a restart`() throws {
        var (rig, roots) = Self.afterLeaving()
        rig.apply(JoinChannel(general, by: actor(grace)))
        let kept: [MessageID] = [roots[1], roots[roots.count - 1], rig.post("new", by: ada)]
        for root in kept { rig.apply(FollowThread(root, isFollowing: true, by: actor(grace))) }
        rig.apply(TimersDue())
        #expect(Self.stored(rig)?.count == 5 && rig.machine.nextTimer == .zero)
        let restored: ShardMachine = try rig.restored()
        #expect(restored == rig.machine)
        rig.machine = restored
        rig.apply(TimersDue())
        #expect(Self.stored(rig) == kept.map(\.seq) && rig.machine.nextTimer == nil)
        #expect(Set(Self.listed(rig)) == Set(kept))
        #expect(rig.machine.unreadThreads(in: [general], by: actor(grace), limit: 200).isEmpty)
    }

    @Test func `leaving a second time ends the new follows too`() throws {
        var (rig, roots) = Self.afterLeaving()
        rig.apply(TimersDue())
        rig.apply(JoinChannel(general, by: actor(grace)))
        for root in [roots[0], roots[roots.count - 1]] {
            rig.apply(FollowThread(root, isFollowing: true, by: actor(grace)))
        }
        rig.apply(LeaveChannel(general, by: actor(grace)))
        rig.apply(JoinChannel(general, by: actor(grace)))
        #expect(Self.listed(rig).isEmpty)
        rig.apply(TimersDue())
        #expect(Self.stored(rig) == [] && rig.machine.nextTimer == nil)
    }

    @Test func `old follows do not push out new ones`() throws {
        var rig: Rig = Rig.withRooms()
        let first: [MessageID] = [rig.post("one", by: ada), rig.post("two", by: ada)]
        for _ in 0..<ShardMachine.followedMax { rig.post("look", by: ada, naming: [grace]) }
        rig.apply(LeaveChannel(general, by: actor(grace)))
        rig.apply(JoinChannel(general, by: actor(grace)))
        for root in first { rig.apply(FollowThread(root, isFollowing: true, by: actor(grace))) }
        rig.apply(TimersDue())
        #expect(Self.stored(rig) == first.map(\.seq))
    }

    @Test func `leaving without follows leaves no work`() {
        var rig: Rig = Rig.withRooms()
        rig.apply(LeaveChannel(general, by: actor(grace)))
        #expect(rig.machine.nextTimer == nil)
    }
}
