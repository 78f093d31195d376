import ChatModel
import ClusterModel
import Testing

@testable import ChatMachine

@Suite struct DefaultChannelTests {
    private static func directory() -> Rig {
        var rig = Rig.directory(people: 2)
        rig.apply(ConfigureWorkspace(options: [.set(\.defaultChannels, [general])], by: actor(1)))
        return rig
    }

    private static func invite(_ role: Role, in rig: inout Rig) -> InviteID {
        let invite = InviteRecord(
            id: InviteID(high: 7, low: 7), role: role, usesMax: 1, uses: 0,
            expiresAt: rig.now.advanced(byMilliseconds: 60_000), createdBy: user(1), createdAt: rig.now)
        rig.apply(CreateInvite(invite, by: actor(1)))
        return invite.id
    }

    @Test func `options survive a restart and a change of the older settings`() throws {
        var rig = Self.directory()
        rig.apply(
            ConfigureWorkspace(WorkspacePatch(name: "Lab"), options: [.set(\.secondFactor, .admins)], by: actor(1)))
        rig.apply(UpdateWorkspace(WorkspacePatch(name: "Labs"), by: actor(1)))
        let settings = rig.machine.workspace
        #expect(settings.name == "Labs" && settings.secondFactor == .admins && settings.defaultChannels == [general])
        #expect(try rig.restored() == rig.machine)
        #expect(try QueryAnswer(encoded: QueryAnswer.workspace(settings).encoded) == .workspace(settings))
    }

    @Test func `only an administrator changes options, and only a change is audited`() {
        var rig = Self.directory()
        let entries = rig.machine.directory.auditHead.number
        #expect(
            rig.apply(ConfigureWorkspace(options: [.set(\.pushText, .never)], by: actor(2))) == .refused(.forbidden))
        rig.apply(ConfigureWorkspace(options: [.set(\.defaultChannels, [general])], by: actor(1)))
        #expect(rig.machine.directory.auditHead.number == entries && rig.machine.workspace.pushText == .encrypted)
        let twice = ConfigureWorkspace(options: [.set(\.defaultChannels, [general, general])], by: actor(1))
        #expect(rig.apply(twice) == .refused(.invalid))
    }

    @Test func `the command that opens an account orders the joins, once`() {
        var rig = Self.directory()
        rig.signUp(10, called: "new")
        #expect(rig.sent() == [.joinDefaultChannel(general, user(10))])
        rig.apply(ConfirmName(UniqueName(kind: .user, name: "new"), .user(user(10))))
        #expect(rig.sent().isEmpty)
    }

    @Test func `guests and bots join nothing`() {
        var rig = Self.directory()
        let invite = Self.invite(.guest, in: &rig)
        #expect(rig.signUp(10, invite: invite) == .reserved(.guest))
        #expect(rig.sent().isEmpty)
        let name = UniqueName(kind: .user, name: "bot")
        rig.apply(ReserveBot(name, user(11), displayName: "", [.read], by: actor(1)))
        rig.apply(ConfirmName(name, .user(user(11))))
        #expect(rig.listed(11) != nil && rig.sent().isEmpty)
    }

    @Test func `nobody joins a channel that has become private or is archived`() {
        var rig = Rig.withRooms()
        func joins(_ number: UInt64) -> Bool {
            rig.receive(.joinDefaultChannel(general, user(number)), for: .channel(general))
            return rig.machine.channels[general]?.member(user(number)) != nil
        }
        #expect(joins(70))
        rig.apply(ArchiveChannel(general, by: actor(ada), nil))
        #expect(!joins(71))
        rig.apply(UnarchiveChannel(general, by: actor(ada), nil))
        rig.apply(UpdateChannel(general, ChannelPatch(type: .private), by: actor(ada), nil))
        #expect(!joins(72))
    }

    @Test func `checking an invite counts no use`() {
        var rig = Self.directory()
        let invite = Self.invite(.member, in: &rig)
        #expect(rig.answer(CheckInvite(invite)) == .answer(.invites(Array(rig.machine.directory.invites.values))))
        #expect(rig.signUp(10, invite: invite) == .reserved(.member))
        #expect(rig.answer(CheckInvite(invite)) == .answer(.refused(.inviteInvalid)))
    }
}
