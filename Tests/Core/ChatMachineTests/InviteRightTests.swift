import ChatModel
import ClusterModel
import Testing

@testable import ChatMachine

private let day: Int64 = 86_400_000

extension Rig {
    /// Ada is the administrator, and Grace and Linus are members.
    fileprivate static func inviting(_ right: RoleRight) -> Rig {
        var rig = Rig.directory(.invite)
        rig.allowInvites(right)
        return rig
    }

    fileprivate mutating func allowInvites(_ right: RoleRight) {
        self.apply(ConfigureWorkspace(options: [.set(\.inviteRight, right)], by: actor(ada)))
    }

    fileprivate mutating func assign(_ role: Role? = nil, isDeactivated: Bool? = nil, to person: UInt64) {
        self.apply(SetStanding(user(person), role: role, isDeactivated: isDeactivated, policy: .keep, by: actor(ada)))
    }

    /// - Returns: the refusal, if any.
    @discardableResult
    fileprivate mutating func offer(
        _ number: UInt64, _ role: Role = .guest, by creator: UInt64, channels: [ChannelID] = [], days: UInt32? = nil
    ) -> Refusal? {
        let record = InviteTests.invite(number, by: creator, role: role, until: self.now.advanced(byMilliseconds: day))
        let create = CreateInvite(record, by: actor(creator))
        let terms = InviteTerms(of: record.id, channels: channels, accountDays: days)
        let result = terms.isEmpty ? self.apply(create) : self.apply(CreateInviteWithTerms(create, terms))
        if case .refused(let refusal) = result { return refusal }
        return nil
    }

    fileprivate var inviteNumbers: [UInt64] { self.machine.directory.invites.keys.map(\.low).sorted() }

    /// User 10 is a guest whose account ends in two days.
    fileprivate static func withEndingGuest() -> Rig {
        var rig = Rig.inviting(.admins)
        rig.offer(1, by: ada, days: 2)
        rig.signUp(10, invite: inviteID(1))
        return rig
    }
}

private func inviteID(_ number: UInt64) -> InviteID { InviteID(high: 7, low: number) }

@Suite struct InviteRightTests {
    @Test(arguments: RoleRight.allCases, Role.allCases)
    func `the right and the creator's role decide who is invited`(right: RoleRight, role: Role) {
        var rig = Rig.inviting(right)
        rig.assign(role, to: grace)
        let least: [RoleRight: Role] = [.members: .member, .moderators: .moderator, .admins: .admin]
        for invited in Role.allCases {
            let isAllowed = role == .admin || role >= least[right] ?? .admin && [.guest, .member].contains(invited)
            #expect(rig.offer(UInt64(invited.rawValue), invited, by: grace) == (isAllowed ? nil : .forbidden))
        }
    }

    @Test func `a bot invites nobody`() {
        var rig = Rig.inviting(.members)
        let name = UniqueName(kind: .user, name: "bot")
        rig.apply(ReserveBot(name, user(11), displayName: "", [.read], by: actor(ada)))
        rig.apply(ConfirmName(name, .user(user(11))))
        #expect(rig.listed(11)?.role == .member && rig.offer(1, by: 11) == .forbidden)
    }

    @Test func `a member sees, mails and revokes only their own invites`() {
        var rig = Rig.inviting(.members)
        rig.offer(1, by: grace)
        rig.offer(2, by: linus)
        let own = rig.machine.directory.invites.values.filter { $0.createdBy == user(grace) }
        #expect(rig.answer(ListInvites(by: actor(grace))) == .answer(.invites(own)))
        let mail = MailInvite(inviteID(2), to: "a@example.org", language: "", by: actor(grace))
        #expect(rig.apply(mail) == .refused(.notFound))
        #expect(rig.apply(RevokeInvite(inviteID(2), by: actor(grace))) == .refused(.notFound))
        #expect(rig.apply(RevokeInvite(inviteID(1), by: actor(grace))) == .done)
        #expect(rig.apply(RevokeInvite(inviteID(2), by: actor(ada))) == .done && rig.inviteNumbers.isEmpty)
    }

    @Test func `an invite is revoked for good when its creator could no longer create it`() throws {
        var rig = Rig.inviting(.members)
        rig.assign(.admin, to: grace)
        rig.offer(1, .moderator, by: grace)
        rig.offer(2, .member, by: grace, channels: [general])
        rig.offer(3, by: linus)
        rig.offer(4, by: ada)
        rig.assign(.moderator, to: grace)
        #expect(rig.inviteNumbers == [2, 3, 4])
        rig.allowInvites(.moderators)
        #expect(rig.inviteNumbers == [2, 4])
        rig.assign(isDeactivated: true, to: grace)
        rig.allowInvites(.members)
        #expect(rig.inviteNumbers == [4] && rig.machine.directory.inviteTerms.isEmpty)
        #expect(try rig.restored() == rig.machine)
    }

    @Test func `a wider right does not revive what an older version left of a former administrator`() {
        var rig = Rig.inviting(.admins)
        rig.rules = .third
        rig.assign(.admin, to: grace)
        rig.offer(1, by: grace)
        rig.assign(.member, to: grace)
        #expect(rig.inviteNumbers == [1])
        rig.rules = .fifth
        rig.allowInvites(.members)
        #expect(rig.inviteNumbers.isEmpty)
    }

    @Test func `members leave room for each other and for administrators`() {
        var rig = Rig.inviting(.members)
        let most = UInt64(ShardMachine.invitesOfOneMax)
        for number in 1...most { rig.offer(number, by: grace) }
        #expect(rig.offer(most + 1, by: grace) == .quota)
        rig.signUp(10, invite: inviteID(1))
        #expect(rig.offer(most + 1, by: grace) == nil)
        for number in most + 2...UInt64(ShardMachine.invitesOfOthersMax) + 1 { rig.offer(number, by: ada) }
        #expect(rig.offer(5_000, by: linus) == .quota)
        #expect(rig.offer(5_000, by: ada) == nil)
    }

    @Test func `terms have bounds, and belong to the invite that is repeated`() {
        var rig = Rig.inviting(.admins)
        #expect(rig.offer(1, .member, by: ada, days: 1) == .invalid)
        #expect(rig.offer(1, by: ada, days: 0) == .invalid)
        #expect(rig.offer(1, by: ada, channels: (1...21).map { channel($0) }) == .invalid)
        for _ in 1...2 { #expect(rig.offer(1, by: ada, days: 1) == nil) }
        #expect(rig.offer(1, by: ada, days: 2) == .alreadyExists)
        #expect(rig.offer(1, by: ada) == .alreadyExists)
    }

    @Test func `a sign-up keeps the terms of an invite that is revoked meanwhile`() throws {
        var rig = Rig.inviting(.members)
        rig.offer(1, by: grace, channels: [secret], days: 2)
        let name = UniqueName(kind: .user, name: "visitor")
        rig.apply(ReserveAccount(name, user(10), displayName: "", invite: inviteID(1)))
        #expect(try rig.restored() == rig.machine)
        rig.apply(RevokeInvite(inviteID(1), by: actor(grace)))
        rig.apply(ConfirmName(name, .user(user(10))))
        #expect(rig.sent() == [.joinInvitedChannel(secret, user(10), by: Principal(user(grace), as: .member))])
        #expect(rig.machine.directory.accountEnds == [user(10): rig.now.advanced(byMilliseconds: 2 * day)])
        #expect(try rig.restored() == rig.machine)
    }

    @Test func `a channel admits the invited only while the creator may add people`() {
        var rig = Rig.withRooms()
        func join(_ person: UInt64, _ channel: ChannelID, by inviter: Principal) -> Bool {
            rig.receive(.joinInvitedChannel(channel, user(person), by: inviter), for: .channel(channel))
            return rig.machine.isMember(user(person), of: channel)
        }
        #expect(!join(10, secret, by: actor(grace)))
        #expect(!join(10, general, by: actor(linus, .admin)))
        #expect(!join(10, general, by: actor(grace, .guest)))
        #expect(join(10, secret, by: actor(ada)))
        #expect(join(10, general, by: actor(grace)))
        rig.apply(ArchiveChannel(secret, by: actor(ada), nil))
        #expect(!join(11, secret, by: actor(ada)))
    }

    @Test func `a guest is deactivated at the end, whatever the content policy, and SCIM cannot undo it`() throws {
        var rig = Rig.withEndingGuest()
        rig.apply(UpdateWorkspace(WorkspacePatch(contentPolicy: .redact), by: actor(ada)))
        rig.idle(hours: 47)
        #expect(rig.listed(10)?.deactivatedAt == nil)
        rig.idle(hours: 1)
        let standing = Standing(role: .guest, deactivatedAt: rig.now, version: rig.index.rawValue, policy: .keep)
        let suspensions: [ShardEffect] = Array(repeating: .setSuspension([user(10)], .inactive), count: 4)
        #expect(rig.sent() == [.setStanding(user(10), standing)] + suspensions)
        #expect(rig.machine.directory.accountEnds.isEmpty)
        #expect(try rig.restored() == rig.machine)
        rig.apply(SetManagedStanding(user(10), role: nil, isDeactivated: false, source: .scim))
        #expect(rig.listed(10)?.deactivatedAt != nil)
        rig.assign(isDeactivated: false, to: 10)
        rig.idle(hours: 1)
        #expect(rig.listed(10)?.deactivatedAt == nil)
    }

    @Test func `the end holds for a guest whom SCIM had deactivated before`() {
        var rig = Rig.withEndingGuest()
        rig.apply(SetManagedStanding(user(10), role: nil, isDeactivated: true, source: .scim))
        rig.idle(hours: 48)
        rig.apply(SetManagedStanding(user(10), role: nil, isDeactivated: false, source: .scim))
        #expect(rig.listed(10)?.deactivatedAt != nil)
    }

    @Test func `a higher role clears the end`() throws {
        var rig = Rig.withEndingGuest()
        rig.assign(.member, to: 10)
        rig.assign(.guest, to: 10)
        rig.idle(hours: 49)
        #expect(rig.listed(10)?.deactivatedAt == nil)
        #expect(try rig.restored() == rig.machine)
    }

    @Test func `an administrator moves or clears the end, for guests only`() throws {
        var rig = Rig.withEndingGuest()
        func end(_ person: UInt64, inDays days: Int64?, by asker: UInt64 = ada) -> CommandResult {
            let at = days.map { rig.now.advanced(byMilliseconds: $0 * day) }
            return rig.apply(SetAccountEnd(of: user(person), at: at, by: actor(asker)))
        }
        #expect(end(10, inDays: nil, by: grace) == .refused(.forbidden))
        #expect(end(grace, inDays: 1) == .refused(.conflict))
        #expect(end(99, inDays: 1) == .refused(.notFound))
        for days: Int64 in [0, 3_661] { #expect(end(10, inDays: days) == .refused(.invalid)) }
        #expect(end(10, inDays: 3) == .done)
        #expect(try rig.restored() == rig.machine)
        rig.idle(hours: 49)
        #expect(end(10, inDays: nil) == .done)
        rig.idle(hours: 24)
        #expect(rig.listed(10)?.deactivatedAt == nil && rig.machine.nextTimer == nil)
    }
}
