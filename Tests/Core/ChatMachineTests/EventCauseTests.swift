import ChatModel
import ClusterModel
import Testing

@testable import ChatMachine

@Suite struct EventCauseTests {
    /// Grace is in the held channel, and has posted and reacted there.
    private static func rig() throws -> HoldRig {
        var rig = HoldRig()
        rig.hold(HoldScope(users: [user(ada)]))
        rig.apply(AddMember(HoldRig.closed, user(grace), by: HoldRig.admin))
        try rig.post("hers", by: grace)
        let other = try rig.post("his")
        rig.apply(React(other, emoji: "👍", by: actor(grace), nil))
        return rig
    }

    @Test func `an erasure is the cause of all that it removes`() throws {
        var rig = try Self.rig()
        let before = try rig.events().count
        rig.apply(ErasePerson(user(grace), messages: .delete, by: HoldRig.admin))
        rig.idle(hours: 1)
        let events = try rig.events().dropFirst(before)
        #expect(events.map(\.body.kind) == [.memberLeft, .messageDeleted, .reactionRemoved])
        #expect(events.allSatisfy { $0.cause == .erasure && $0.shownActor == user(grace) })
    }

    @Test func `a redaction is the cause of its deletions`() throws {
        var rig = try Self.rig()
        rig.apply(SetStanding(user(grace), role: nil, isDeactivated: true, policy: .redact, by: HoldRig.admin))
        rig.idle(hours: 1)
        let deletions = try rig.events().filter { $0.body.kind == .messageDeleted }
        #expect(deletions.map(\.cause) == [.redaction] && deletions.map(\.shownActor) == [user(grace)])
    }

    @Test func `leaving names the person only if they asked for it`() throws {
        var (own, imposed) = (try Self.rig(), try Self.rig())
        own.apply(LeaveChannel(HoldRig.closed, by: actor(grace)))
        imposed.apply(LeaveChannel(HoldRig.closed, by: Principal(user(grace), as: .member)))
        #expect(try own.events().last?.actor == user(grace))
        #expect(try imposed.events().last?.cause == .botOwner)
    }

    @Test func `an export finds the name before a rename`() throws {
        var rig = try Self.rig()
        rig.apply(RenameChannel(HoldRig.closed, name: "Closed", folded: "closed", epoch: 0, by: HoldRig.admin, nil))
        let event = try #require(try rig.events().last)
        let answer = try rig.read(GetExportPart.changes(event.messageID))
        #expect(ListChannelChanges.result.unwrap(answer)?.map(\.previous) == ["closed"])
    }
}
