import ChatModel
import ClusterModel
import Testing

@testable import ChatMachine

@Suite struct MemberResponseTests {
    private static let bot = actor(10)
    private static let direct = ChannelID.direct(of: [user(ada), user(grace)])
    private static let poll = MessageContent(plain: "Lunch?", clientID: nil, thread: nil)

    private static func post(to channel: ChannelID, for member: UInt64) -> PostForMember {
        PostForMember(PostMessage(channel, Self.poll, by: Self.bot), for: user(member))
    }

    private static func conversation() -> (Rig, MessageID) {
        var rig = Rig()
        rig.apply(OpenDirect(Self.direct, [user(ada), user(grace)], by: actor(ada)))
        rig.apply(Self.post(to: Self.direct, for: ada))
        return (rig, MessageID(channel: Self.direct, seq: rig.machine.channels[Self.direct]?.record.seq ?? 0))
    }

    @Test func `a bot writes for a member of a conversation and does not join it`() throws {
        var (rig, message) = Self.conversation()
        #expect(rig.machine.find(message)?.author == Self.bot.user)
        #expect(rig.machine.find(message, for: Self.bot)?.author == nil)
        #expect(rig.apply(Self.post(to: Self.direct, for: linus)) == .refused(.notFound))
        rig.create(general, "plans", .private)
        #expect(rig.apply(Self.post(to: general, for: ada)) == .refused(.notFound))
        #expect(try rig.restored() == rig.machine)
    }

    @Test func `it changes only its own message`() {
        var (rig, message) = Self.conversation()
        let snapshot = MessageSnapshot(content: Self.poll, editedAt: nil, version: 0)
        func edit(by bot: Principal) -> EditMessage {
            EditMessage(message, text: "Lunch: 1", mentions: [], broadcast: nil, snapshot, by: bot)
        }
        #expect(rig.apply(edit(by: Self.bot)) == .refused(.notFound))
        #expect(rig.apply(ChangeForMember(edit(by: actor(11)), for: user(grace))) == .refused(.forbidden))
        #expect(rig.apply(ChangeForMember(deleting: message, of: user(11), for: user(grace))) == .refused(.forbidden))
        rig.apply(ChangeForMember(edit(by: Self.bot), for: user(grace)))
        #expect(rig.machine.channels[Self.direct]?.record.seq == message.seq + 1)
        rig.apply(ChangeForMember(deleting: message, of: Self.bot.user, for: user(grace)))
        #expect(rig.machine.find(message)?.mark.isDeleted == true)
    }
}
