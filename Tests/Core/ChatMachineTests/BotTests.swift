import ChatModel
import ClusterModel
import Placement
import Testing

@testable import ChatMachine

@Suite struct BotTests {
    private static func name(_ number: UInt64) -> UniqueName { UniqueName(kind: .user, name: "bot\(number)") }
    private static func reserve(_ number: UInt64, by owner: UInt64) -> ReserveBot {
        ReserveBot(Self.name(number), user(number), displayName: "", [.read, .write], by: actor(owner))
    }

    /// An administrator, two people and no open door.
    private static func rig() -> Rig {
        Rig.directory(.closed)
    }

    private static func make(_ number: UInt64, by owner: UInt64, in rig: inout Rig) -> CommandResult {
        let result = rig.apply(Self.reserve(number, by: owner))
        if result == .done { rig.apply(ConfirmName(Self.name(number), .user(user(number)))) }
        return result
    }

    private static func record(_ number: UInt64, in rig: Rig) -> BotRecord? {
        rig.machine.bots.first { $0.key == user(number) }?.value
    }

    private static func seen(by viewer: UInt64, in rig: Rig) -> [UserID]? {
        let found = rig.answer(ListBots(viewer: actor(viewer), limit: 100))
        guard case .answer(.bots(let bots)) = found else { return nil }
        return bots.map(\.id)
    }

    @Test func `a member makes bots while the door is closed, and only its owner and administrators see them`() throws {
        var rig = Self.rig()
        #expect(Self.make(10, by: grace, in: &rig) == .done)
        #expect(rig.listed(10)?.role == .member)
        #expect(Self.seen(by: grace, in: rig) == [user(10)] && Self.seen(by: ada, in: rig) == [user(10)])
        #expect(Self.seen(by: linus, in: rig) == [])
        // The same creation again is no second bot.
        #expect(rig.apply(Self.reserve(10, by: grace)) == .done)
        #expect(Self.record(10, in: rig)?.generation == 1)
        #expect(try rig.restored() == rig.machine)
    }

    @Test func `guests and bots make none, and an owner has so many`() {
        var rig = Self.rig()
        rig.apply(SetStanding(user(linus), role: .guest, isDeactivated: nil, policy: nil, by: actor(ada)))
        #expect(Self.make(10, by: linus, in: &rig) == .refused(.forbidden))
        for number in 10..<10 + UInt64(ShardMachine.botsMax) {
            #expect(Self.make(number, by: grace, in: &rig) == .done)
        }
        #expect(Self.make(99, by: grace, in: &rig) == .refused(.quota))
        #expect(Self.make(99, by: 10, in: &rig) == .refused(.forbidden))
        #expect(rig.apply(ChangeBot(user(10), to: nil, by: actor(grace))) == .done)
        #expect(Self.make(99, by: grace, in: &rig) == .done)
    }

    @Test func `another token ends the one before, and a repetition ends nothing`() throws {
        var rig = Self.rig()
        _ = Self.make(10, by: grace, in: &rig)
        #expect(rig.apply(ChangeBot(user(10), to: 2, by: actor(linus))) == .refused(.notFound))
        for _ in 0..<2 { #expect(rig.apply(ChangeBot(user(10), to: 2, by: actor(grace))) == .done) }
        #expect(rig.effects.changes.isEmpty && Self.record(10, in: rig)?.generation == 2)
        #expect(rig.apply(ChangeBot(user(10), to: 4, by: actor(grace))) == .refused(.conflict))
        #expect(try rig.restored() == rig.machine)
    }

    @Test func `an ended bot is deactivated, and its tokens stay dead when it comes back`() throws {
        var rig = Self.rig()
        _ = Self.make(10, by: grace, in: &rig)
        for _ in 0..<2 { #expect(rig.apply(ChangeBot(user(10), to: nil, by: actor(grace))) == .done) }
        #expect(rig.listed(10)?.deactivatedAt != nil && Self.seen(by: ada, in: rig) == [])
        #expect(rig.apply(ChangeBot(user(10), to: 3, by: actor(grace))) == .refused(.userDeactivated))
        rig.apply(SetStanding(user(10), role: nil, isDeactivated: false, policy: nil, by: actor(ada)))
        #expect(Self.record(10, in: rig)?.generation == 2)
        #expect(try rig.restored() == rig.machine)
    }

    @Test func `a bot gets no power, and whoever goes on with that of a person who left owns it`() {
        var rig = Self.rig()
        _ = Self.make(10, by: grace, in: &rig)
        for role in [Role.moderator, .admin] {
            let raise = SetStanding(user(10), role: role, isDeactivated: nil, policy: nil, by: actor(ada))
            #expect(rig.apply(raise) == .refused(.forbidden))
        }
        rig.apply(ChangeBot(user(10), to: 2, by: actor(ada)))
        #expect(Self.record(10, in: rig)?.owner == user(grace))
        rig.apply(SetStanding(user(grace), role: nil, isDeactivated: true, policy: nil, by: actor(ada)))
        // Deactivating the owner has ended the token.
        #expect(Self.record(10, in: rig)?.generation == 3)
        rig.apply(ChangeBot(user(10), to: 4, by: actor(ada)))
        #expect(Self.record(10, in: rig)?.owner == user(ada))
    }

    @Test func `a creation that came to nothing leaves nothing`() throws {
        var rig = Self.rig()
        rig.apply(Self.reserve(10, by: grace))
        #expect(rig.apply(ReleaseName(Self.name(10), .user(user(10)))) == .done)
        #expect(rig.machine.bots.isEmpty && rig.machine.directory.reservations.isEmpty)
        #expect(try rig.restored() == rig.machine)
    }

    @Test func `a command's name is one bot's, until that ends`() throws {
        var rig = Self.rig()
        for number in [10, 11] as [UInt64] { _ = Self.make(number, by: grace, in: &rig) }
        let deploy = BotCommand(name: "deploy", hint: "where", about: "")
        #expect(rig.apply(PutBotCommands(user(10), [deploy], by: actor(10))) == .done)
        #expect(rig.apply(PutBotCommands(user(11), [deploy], by: actor(grace))) == .refused(.nameTaken))
        #expect(rig.apply(PutBotCommands(user(11), [deploy], by: actor(linus))) == .refused(.notFound))
        #expect(rig.apply(PutBotCommands(user(10), [deploy, deploy], by: actor(10))) == .refused(.nameTaken))
        #expect(try rig.restored() == rig.machine)
        rig.apply(ChangeBot(user(10), to: nil, by: actor(grace)))
        #expect(rig.apply(PutBotCommands(user(11), [deploy], by: actor(11))) == .done)
        let offers = rig.answer(ListOffers(viewer: actor(linus)))
        #expect(offers == .answer(.bots([try #require(Self.record(11, in: rig))])))
    }

    @Test func `only commands and their answers are told by command`() {
        var rig = Rig.withRooms()
        let answer = CommandAnswer(id: "cmd_1", text: "done", channel: general, bot: user(10))
        #expect(rig.apply(TellUser(user(ada), .commandAnswered(answer))) == .done)
        #expect(rig.effects.notices.map(\.1) == [.commandAnswered(answer)])
        #expect(rig.apply(TellUser(user(99), .commandAnswered(answer))) == .refused(.notFound))
        #expect(rig.apply(TellUser(user(ada), .sessionRevoked(session(1)))) == .refused(.invalid))
    }
}
