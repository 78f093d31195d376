import ChatModel
import ClusterModel
import MemoryProjection
import Placement
import Testing

@testable import ChatMachine

/// Who learns that a legal hold is about to end.
@Suite struct HoldNoticeTests {
    private static let hour: Int64 = 3600 * 1000

    /// Ada has created a hold, and Grace is an administrator too.
    private static func held(rules: FeatureVersion = .sixth) -> HoldRig {
        var rig = HoldRig()
        for index in rig.rigs.indices { rig.rigs[index].rules = rules }
        rig.change(grace, role: .admin, by: ada)
        rig.hold(HoldScope(channels: [HoldRig.closed]))
        return rig
    }

    @Test func `the others are told at the release, and all administrators a day before the end`() throws {
        var rig: HoldRig = Self.held()
        rig.startRelease()
        rig.startRelease()
        let end: Timestamp? = rig.end
        #expect(try rig.notices(of: ada).map(\.actor) == [user(grace)])
        #expect(try rig.kinds(of: grace).isEmpty)
        rig.idle(hours: 6 * 24 - 1)
        #expect(try rig.kinds(of: ada) == [.holdReleased])
        try rig.checkRecords()
        rig.idle(hours: 1)
        #expect(try rig.kinds(of: ada) == [.holdReleased, .holdEnding])
        #expect(try rig.kinds(of: grace) == [.holdEnding])
        #expect(rig.end == end)
        try rig.checkRecords()
        rig.idle(hours: 24)
        #expect(rig.state() == nil)
        #expect(try rig.kinds(of: linus).isEmpty)
    }

    @Test func `a fault's notice reaches only administrators, and only once`() throws {
        var rig = Self.held(rules: .seventh)
        let change = PutFaultLedger(FaultLedger(version: 1, entries: [.init(key: "crashed")]), notifies: true)
        #expect(rig.apply(change) == .done)
        #expect(rig.apply(change) == .refused(.conflict))
        #expect(try [ada, grace, linus].map { try rig.kinds(of: $0) } == [[.serverFault], [.serverFault], []])
        try rig.checkRecords()
    }

    @Test func `a verified address gets a mail for each notice`() throws {
        var rig: HoldRig = Self.held()
        let account: MailAccount = try rig.read(GetMailAccount(user(ada)))
        let claim = AddressClaim(user: user(ada), epoch: account.epoch, stamp: account.stamp, nonce: 1)
        #expect(rig.apply(ConfirmAddress(AddressKey("\(ada)@example.org"), claim, language: "")) == .done)
        rig.startRelease()
        rig.idle(hours: 6 * 24)
        #expect(rig.mails(of: ada).map(\.kind) == [.holdReleased, .holdEnding])
        #expect(Set(rig.mails(of: ada).map(\.nonce)).count == 2)
        #expect(rig.mails(of: grace).isEmpty)
        #expect(!RequestMail(user(ada), .holdReleased, stamp: account.stamp, nonce: 2, language: "").isWellFormed)
        try rig.checkRecords()
    }

    @Test func `a demoted creator is told, but not by whom`() throws {
        var rig: HoldRig = Self.held()
        rig.change(ada, role: .member)
        rig.startRelease()
        #expect(try rig.kinds(of: ada) == [.holdReleased])
        #expect(try rig.notices(of: ada).allSatisfy { $0.actor == nil && $0.text.isEmpty })
    }

    @Test func `whoever was away at the release is told on returning`() throws {
        var rig: HoldRig = Self.held()
        rig.change(ada, isDeactivated: true)
        rig.startRelease()
        #expect(try rig.kinds(of: ada).isEmpty)
        rig.change(ada, isDeactivated: false)
        #expect(try rig.kinds(of: ada) == [.holdReleased])
        rig.idle(hours: 6 * 24 + 1)
        rig.change(linus, role: .admin)
        #expect(try rig.kinds(of: linus) == [.holdEnding])
    }

    @Test func `a release that was undone has no reminder`() throws {
        var rig: HoldRig = Self.held()
        rig.startRelease()
        rig.apply(ExtendHold(HoldRig.first, adding: HoldScope(channels: [HoldRig.open]), by: HoldRig.admin))
        rig.idle(hours: 8 * 24)
        #expect(try rig.kinds(of: ada) == [.holdReleased])
        try rig.checkRecords()
    }

    @Test func `a cluster that was down across the end leaves a day after the reminder`() throws {
        var rig: HoldRig = Self.held()
        rig.startRelease()
        rig.idle(hours: 6 * 24 - 2)
        for index in rig.rigs.indices { rig.rigs[index].pass(milliseconds: 30 * Self.hour) }
        rig.idle(hours: 1)
        #expect(try rig.kinds(of: ada) == [.holdReleased, .holdEnding])
        #expect(rig.end == rig.rigs[0].now.advanced(byMilliseconds: 24 * Self.hour))
        rig.idle(hours: 23)
        #expect(rig.state() == .releasing)
        rig.idle(hours: 1)
        #expect(rig.state() == nil)
    }

    @Test func `it does not end while a notice has not reached its shard`() throws {
        var rig: HoldRig = Self.held()
        rig.isDelayed = { if case .hold(.notify) = $0.effect { true } else { false } }
        rig.startRelease()
        rig.idle(hours: 7 * 24 + 2)
        #expect(rig.state() == .releasing)
        rig.isDelayed = { _ in false }
        rig.idle(hours: 24)
        #expect(try rig.kinds(of: ada) == [.holdReleased, .holdEnding])
        #expect(rig.state() == nil)
    }

    @Test func `a release from before data version 6 is announced when that begins`() throws {
        var rig: HoldRig = Self.held(rules: .fifth)
        rig.startRelease()
        #expect(try rig.kinds(of: ada).isEmpty)
        rig.apply(SetActiveVersion(.sixth))
        rig.idle(hours: 6 * 24)
        #expect(try rig.kinds(of: ada) == [.holdReleased, .holdEnding])
    }

    @Test func `a restore repeats the reminder, and a reminder is no change of the holds`() throws {
        var rig: HoldRig = Self.held()
        rig.apply(SetActiveVersion(.sixth))
        rig.startRelease()
        let earlier: HoldRig = rig
        rig.idle(hours: 6 * 24)
        #expect(!earlier.rigs[0].machine.hasOtherHolds(than: rig.rigs[0].machine))
        let later: HoldRig = rig
        rig.refound(later: later)
        rig.idle(hours: 6 * 24)
        #expect(try rig.kinds(of: grace) == [.holdEnding, .holdEnding])
    }
}

extension HoldRig {
    fileprivate var end: Timestamp? { self.rigs[0].machine.holds.originals[Self.first]?.endsAt }

    fileprivate mutating func startRelease() {
        let result: CommandResult = self.apply(SetHoldReleased(Self.first, true, by: actor(grace, .admin)))
        #expect(result == .done)
    }

    fileprivate mutating func change(
        _ person: UInt64, role: Role? = nil, isDeactivated: Bool? = nil, by admin: UInt64 = grace
    ) {
        self.apply(
            SetStanding(user(person), role: role, isDeactivated: isDeactivated, policy: nil, by: actor(admin, .admin)))
    }

    /// Oldest first.
    fileprivate func notices(of person: UInt64) throws -> [NotificationRecord] {
        let query = ListNotifications(user(person), kind: nil, unreadOnly: false, before: nil, limit: 99)
        let views: [NotificationView] = try self.read(query).notifications
        return views.reversed().map { $0.record }
    }

    fileprivate func kinds(of person: UInt64) throws -> [NotificationKind] { try self.notices(of: person).map(\.kind) }

    fileprivate func mails(of person: UInt64) -> [AccountMail] {
        self[.user(user(person))].machine.users[user(person)]?.extras.mail?.waiting ?? []
    }
}
