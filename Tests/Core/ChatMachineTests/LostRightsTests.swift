import ChatModel
import ClusterModel
import Testing

@testable import ChatMachine

@Suite struct LostRightsTests {
    private static let bot: UInt64 = 10

    /// Grace is an administrator with a bot, an invite and a webhook for all channels.
    private static func directory(rules: FeatureVersion) -> Rig {
        var rig = Rig.directory(.invite)
        rig.rules = rules
        rig.apply(SetStanding(user(grace), role: .admin, isDeactivated: nil, policy: nil, by: actor(ada)))
        let name = UniqueName(kind: .user, name: "bot")
        rig.apply(ReserveBot(name, user(Self.bot), displayName: "", [.read], by: actor(grace)))
        rig.apply(ConfirmName(name, .user(user(Self.bot))))
        let invite = InviteRecord(
            id: InviteID(high: 7, low: 7), role: .admin, usesMax: 1, uses: 0,
            expiresAt: rig.now.advanced(byMilliseconds: 60_000), createdBy: user(grace), createdAt: rig.now)
        rig.apply(CreateInvite(invite, by: actor(grace)))
        let hook = OutgoingHook(
            id: HookID(high: 8, low: 8), name: "", url: "https://example.com/", events: EventKinds(.messageCreated),
            channels: nil, secret: "whsec_a", createdBy: user(grace), createdAt: rig.now)
        rig.apply(PutOutgoingHook(hook, by: actor(grace, .admin)))
        return rig
    }

    private static func setDeactivated(_ isDeactivated: Bool, in rig: inout Rig) {
        rig.apply(SetStanding(user(grace), role: nil, isDeactivated: isDeactivated, policy: nil, by: actor(ada)))
    }

    private static func generation(in rig: Rig) -> UInt64? {
        rig.machine.bots.first { $0.key == user(Self.bot) }?.value.generation
    }

    @Test func `entries of the third version stop nothing`() {
        var rig = Self.directory(rules: .third)
        Self.setDeactivated(true, in: &rig)
        #expect(rig.machine.directory.outgoingHooks.map(\.pause) == [nil])
        #expect(rig.machine.directory.invites.count == 1)
        #expect(Self.generation(in: rig) == 1)
    }

    @Test(arguments: [FeatureVersion.third, .fourth])
    func `reactivation revives nothing, whichever version deactivated`(rules: FeatureVersion) throws {
        var rig = Self.directory(rules: rules)
        Self.setDeactivated(true, in: &rig)
        rig.rules = .fourth
        Self.setDeactivated(false, in: &rig)
        #expect(rig.machine.directory.outgoingHooks.map(\.pause) == [LostRight.deactivated.reason])
        #expect(rig.machine.directory.invites.isEmpty)
        #expect(try #require(Self.generation(in: rig)) > 1)
        #expect(try rig.restored() == rig.machine)
    }

    @Test(arguments: [false, true])
    func `a token for another person's bot ends with its issuer's role`(isReplacedByOwner: Bool) throws {
        var rig = Self.directory(rules: .fourth)
        rig.apply(ChangeBot(user(Self.bot), to: 2, by: actor(ada)))
        if isReplacedByOwner { rig.apply(ChangeBot(user(Self.bot), to: 3, by: actor(grace))) }
        #expect(try rig.restored() == rig.machine)
        rig.apply(SetStanding(user(ada), role: .member, isDeactivated: nil, policy: nil, by: actor(grace)))
        #expect(Self.generation(in: rig) == 3)
        #expect(rig.machine.directory.botTokenIssuers.isEmpty)
        #expect(try rig.restored() == rig.machine)
    }

    /// Grace and her bot own the channel together with Ada.
    private static func rooms(sharing channel: ChannelID) -> Rig {
        var rig = Rig.withRooms()
        for member in [grace, Self.bot] {
            rig.apply(AddMember(channel, user(member), by: actor(ada)))
            rig.apply(SetChannelRole(channel, user(member), .owner, by: actor(ada)))
        }
        return rig
    }

    private static func removal(from channel: ChannelID, by remover: UInt64 = ada) -> DemoteMemberAndBots {
        DemoteMemberAndBots(
            channel, user(grace), bots: [user(Self.bot)], removes: true, by: actor(remover), key(remover, "once"))
    }

    @Test func `a bot leaves a private channel with its owner, and a retry removes nobody`() throws {
        var rig = Self.rooms(sharing: secret)
        #expect(rig.apply(Self.removal(from: secret, by: linus)) == .refused(.notFound))
        #expect(rig.machine.isMember(user(Self.bot), of: secret))
        #expect(rig.apply(Self.removal(from: secret)) == .done)
        #expect(rig.machine.channels[secret]?.members.map(\.user) == [user(ada)])
        for member in [grace, Self.bot] { rig.apply(AddMember(secret, user(member), by: actor(ada))) }
        #expect(rig.apply(Self.removal(from: secret)) == .done)
        #expect(rig.machine.channels[secret]?.members.count == 3)
        #expect(try rig.restored() == rig.machine)
    }

    @Test func `a bot stays in a public channel, but not as an owner`() {
        var rig = Self.rooms(sharing: general)
        #expect(rig.apply(Self.removal(from: general)) == .done)
        #expect(rig.machine.channels[general]?.member(user(Self.bot))?.role == .member)
    }

    @Test func `removing someone who is not a member leaves their bot`() {
        var rig = Rig.withRooms()
        rig.apply(AddMember(secret, user(Self.bot), by: actor(ada)))
        #expect(rig.apply(Self.removal(from: secret)) == .done)
        #expect(rig.machine.isMember(user(Self.bot), of: secret))
    }
}
