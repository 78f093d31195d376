import ChatModel
import ClusterModel
import Testing

@testable import ChatMachine

@Suite struct SessionListTests {
    static let laptop = SessionDetail(userAgent: "laptop", address: "127.0.0.1")

    static func rig() -> Rig {
        var rig = Rig()
        rig.apply(CreateUser(account(ada)))
        for number in [1, 2, 3] as [UInt64] {
            rig.apply(StartSessionOn(device(number, of: ada, at: rig.now), Self.laptop))
        }
        return rig
    }

    @Test func `a session is listed with where it was begun`() throws {
        var rig = Self.rig()
        rig.apply(StartSessionOn(device(4, of: ada, at: rig.now), browser))
        guard case .answer(.sessions(let views)) = rig.answer(ListSessions(user(ada))) else {
            Issue.record("no list")
            return
        }
        #expect(views.map(\.session.id) == [session(1), session(2), session(3), session(4)])
        #expect(views.map(\.detail) == [Self.laptop, Self.laptop, Self.laptop, browser])
        #expect(try rig.restored() == rig.machine)
    }

    @Test func `a repetition is the same session, begun where the first was`() {
        var rig = Self.rig()
        let again = device(1, of: ada, at: rig.now)
        let elsewhere = SessionDetail(userAgent: "phone", address: "127.0.0.9")
        #expect(rig.apply(StartSessionOn(again, elsewhere)) == .session(again))
        #expect(rig.machine.users[user(ada)]?.extras.details[session(1)] == Self.laptop)
        #expect(rig.effects.changes.isEmpty)
    }

    @Test func `what is known of a session goes with it`() throws {
        var rig = Self.rig()
        rig.apply(EndSession(user(ada), session(1)))
        #expect(rig.machine.users[user(ada)]?.extras.details.count == 2)
        #expect(try rig.restored() == rig.machine)
    }

    @Test func `all but one end, each with its revocation`() throws {
        var rig = Self.rig()
        #expect(rig.apply(EndSessions(user(ada), keeping: session(2))) == .done)
        #expect(rig.machine.users[user(ada)]?.sessions.map(\.id) == [session(2)])
        #expect(rig.effects.notices.map(\.1) == [.sessionRevoked(session(1)), .sessionRevoked(session(3))])
        #expect(rig.machine.outbox.count == 2)
        #expect(rig.apply(EndSessions(user(9), keeping: nil)) == .refused(.notFound))
        #expect(try rig.restored() == rig.machine)
    }

    @Test func `another password ends all sessions but the one that asked`() throws {
        var rig = Self.rig()
        let old = try #require(rig.machine.users[user(ada)]?.record.passwordHash)
        let change = ChangePassword(user(ada), to: "new", replacing: old, keeping: session(2))
        #expect(rig.apply(change) == .done)
        #expect(rig.machine.users[user(ada)]?.record.passwordHash == "new")
        #expect(rig.machine.users[user(ada)]?.sessions.map(\.id) == [session(2)])
        #expect(try rig.restored() == rig.machine)
        // A repetition is answered alike, and what another device proved to know meanwhile is old.
        #expect(rig.apply(change) == .done)
        #expect(rig.effects.changes.isEmpty)
        let late = ChangePassword(user(ada), to: "other", replacing: old, keeping: session(1))
        #expect(rig.apply(late) == .refused(.conflict))
    }

    @Test func `an administrator needs no old password and keeps no session`() {
        var rig = Self.rig()
        #expect(rig.apply(ChangePassword(user(ada), to: "new", replacing: nil, keeping: nil)) == .done)
        #expect(rig.machine.users[user(ada)]?.record.passwordHash == "new")
        #expect(rig.machine.users[user(ada)]?.sessions.isEmpty == true)
        #expect(rig.apply(ChangePassword(user(9), to: "new", replacing: nil, keeping: nil)) == .refused(.notFound))
    }
}
