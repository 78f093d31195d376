import ChatModel
import ClusterModel
import HashTreeCollections
import Testing

@testable import ChatMachine

private let admin = actor(ada, .admin)

@Suite struct SlackAliasTests {
    private static func directory() -> Rig {
        var rig = Rig.directory(people: 2)
        var bot = ImportedAccount(id: user(11), username: "deploy")
        bot.isBot = true
        rig.apply(ImportAccounts([ImportedAccount(id: user(10), username: "ann"), bot], by: admin))
        return rig
    }

    @Test func `an id keeps its subject until it is replaced, and a subject shows its first id`() throws {
        var rig = Self.directory()
        var first = NewSlackAlias("C1", for: .channel(channel(1)))
        first.isSubjectNew = true
        let others = [NewSlackAlias("C2", for: .channel(channel(1))), NewSlackAlias("U1", for: .user(user(10)))]
        #expect(rig.apply(ImportSlackAliases([first], by: actor(2, .admin))) == .refused(.forbidden))
        rig.apply(ImportSlackAliases([first] + others, by: admin))
        #expect(
            rig.machine.slackAliases.alias(of: .channel(channel(1)))
                == SlackAlias("C1", for: first.subject, shownSince: .zero))
        #expect(rig.machine.slackAliases.alias(of: .user(user(10)))?.shownSince == rig.now)
        var moved = NewSlackAlias("C1", for: .channel(channel(2)))
        rig.apply(ImportSlackAliases([moved], by: admin))
        #expect(rig.machine.slackAliases["C1"] == .channel(channel(1)))
        moved.replaces = true
        rig.apply(ImportSlackAliases([moved], by: admin))
        #expect(rig.machine.slackAliases["C1"] == .channel(channel(2)))
        #expect(rig.machine.slackAliases.alias(of: .channel(channel(1))) == nil)
        #expect(rig.machine.slackAliases["C2"] == .channel(channel(1)))
        #expect(try rig.restored() == rig.machine)
    }

    @Test(arguments: ["U1", "c1", "C", "C01JD0M6Z5V9K3Q8W7X2Y4T6R1P"])
    func `a channel takes only a short id of a channel`(text: String) {
        var rig = Self.directory()
        let alias = NewSlackAlias(text, for: .channel(channel(1)))
        #expect(rig.apply(ImportSlackAliases([alias], by: admin)) == .refused(.invalid))
    }

    @Test func `an erased person loses the id for good`() throws {
        var rig = Self.directory()
        let command = ImportSlackAliases([NewSlackAlias("U1", for: .user(user(10)))], by: admin)
        rig.apply(command)
        #expect(!rig.machine.slackAliases.isEmpty)
        rig.apply(ErasePerson(user(10), messages: .keep, by: admin))
        rig.apply(command)
        #expect(rig.machine.slackAliases.isEmpty)
        #expect(try rig.restored() == rig.machine)
    }

    @Test func `a group's id follows its handle`() throws {
        var rig = Self.directory()
        let group = UserGroupID(high: 8, low: 8)
        rig.apply(ImportSlackAliases([NewSlackAlias("S1", for: .group(handle: "ops"))], by: admin))
        rig.apply(CreateUserGroup(group, UserGroupPatch(handle: "ops"), by: admin))
        rig.apply(ChangeUserGroup(group, UserGroupPatch(handle: "sre"), by: admin))
        #expect(rig.machine.slackAliases["S1"] == .group(handle: "sre"))
        #expect(rig.machine.slackAliases.alias(of: .group(handle: "ops")) == nil)
        rig.apply(ImportSlackAliases([NewSlackAlias("S2", for: .group(handle: "dev"))], by: admin))
        rig.apply(ChangeUserGroup(group, UserGroupPatch(handle: "dev"), by: admin))
        #expect(rig.machine.slackAliases.alias(of: .group(handle: "dev"))?.text == "S1")
        #expect(rig.machine.slackAliases["S2"] == .group(handle: "dev"))
        #expect(try rig.restored() == rig.machine)
    }

    @Test func `only an administrator adopts a bot, and only an imported one`() throws {
        var rig = Self.directory()
        #expect(rig.apply(AdoptImportedBot(user(11), [.write], by: actor(2, .admin))) == .refused(.forbidden))
        #expect(rig.apply(AdoptImportedBot(user(10), [.write], by: admin)) == .refused(.notFound))
        for _ in 0..<2 { #expect(rig.apply(AdoptImportedBot(user(11), [.write], by: admin)) == .done) }
        #expect(rig.machine.account(user(11))?.deactivatedAt == nil)
        #expect(rig.machine.bots[user(11)]?.scopes == [.write] && rig.machine.bots[user(11)]?.generation == 2)
        #expect(rig.apply(AdoptImportedBot(user(11), [.read, .write], by: admin)) == .refused(.alreadyExists))
        #expect(rig.answer(ListImportedBots(viewer: admin, after: nil, limit: 10)) == .answer(.bots([])))
        #expect(try rig.restored() == rig.machine)
    }

    @Test func `imported members are sent to the default channels once, and nobody else is`() {
        var rig = Rig.directory(people: 2)
        rig.apply(ConfigureWorkspace(options: [.set(\.defaultChannels, [general])], by: admin))
        var people = ["ann", "guest", "gone", "bot"].enumerated().map {
            ImportedAccount(id: user(10 + UInt64($0)), username: $1)
        }
        (people[1].role, people[2].isDeactivated, people[3].isBot) = (.guest, true, true)
        for _ in 0..<2 { rig.apply(ImportAccounts(people, by: admin)) }
        let joins = rig.machine.outbox.map(\.effect).filter {
            if case .passOnImportedJoins = $0 { true } else { false }
        }
        #expect(joins == [.passOnImportedJoins(user(10), [general])])
    }
}
