import ChatModel
import ClusterModel
import Placement
import Testing

@testable import ChatMachine

private let bot: UserID = user(10)
private let room: ChannelID = HoldRig.open

private func standing(role: Role? = nil, isDeactivated: Bool? = nil) -> SetStanding {
    SetStanding(user(grace), role: role, isDeactivated: isDeactivated, policy: nil, by: HoldRig.admin)
}

extension HoldRig {
    /// Grace moderates, and has made her bot an owner of Ada's channel. Nothing leaves that channel's shard.
    fileprivate static func withBot() -> HoldRig {
        var rig = HoldRig()
        let name = UniqueName(kind: .user, name: "user10")
        rig.apply(standing(role: .moderator))
        rig.apply(ReserveBot(name, bot, displayName: "", [.read, .write], by: actor(grace, .moderator)))
        rig.apply(CreateUser(account(10)))
        rig.apply(ConfirmName(name, .user(bot)))
        rig.isDelayed = { $0.source == HoldRig.map.owner(of: .channel(room)) }
        rig.apply(JoinChannel(room, by: actor(10)))
        rig.apply(SetChannelRole(room, bot, .owner, by: actor(grace, .moderator)))
        #expect(rig.roleOfBot == .owner)
        return rig
    }

    fileprivate var roleOfBot: ChannelRole? { self[.channel(room)].machine.channels[room]?.member(bot)?.role }
}

@Suite struct BotOwnerRaceTests {
    @Test(arguments: [false, true])
    func `a bot loses a channel with its owner's role, unless the owner still manages it`(staysOwner: Bool) {
        var rig = HoldRig.withBot()
        if staysOwner {
            rig.apply(JoinChannel(room, by: actor(grace)))
            rig.apply(SetChannelRole(room, user(grace), .owner, by: HoldRig.admin))
        }
        rig.apply(standing(role: .member))
        let expected: ChannelRole = staysOwner ? .owner : .member
        #expect(rig.roleOfBot == expected)
    }

    @Test func `a takeover removes the bot's incoming webhooks and no others`() throws {
        var rig = HoldRig.withBot()
        let (own, other) = (Digest(words: (1, 2, 3, 4)), Digest(words: (5, 6, 7, 8)))
        rig.apply(PutHook(room, HookID(high: 7, low: 1), name: "bot", secret: own, by: actor(10)))
        rig.apply(PutHook(room, HookID(high: 7, low: 2), name: "ada", secret: other, by: HoldRig.admin))
        rig.apply(standing(isDeactivated: true))
        let before: [String]? = rig[.channel(room)].machine.hooks[room]?.map(\.name)
        rig.apply(ChangeBot(bot, to: 3, by: HoldRig.admin))
        let after: [String]? = rig[.channel(room)].machine.hooks[room]?.map(\.name)
        #expect(before == ["bot", "ada"] && after == ["ada"])
        try rig.checkRecords()
    }

    @Test func `a demotion of data version 5 leaves the bot to the use case`() {
        var rig = HoldRig.withBot()
        for index in rig.rigs.indices { rig.rigs[index].rules = .fifth }
        rig.apply(standing(role: .member))
        #expect(rig.roleOfBot == .owner)
    }
}
