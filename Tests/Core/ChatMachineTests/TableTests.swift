import ChatModel
import ClusterModel
import Testing

@testable import ChatMachine

@Suite struct TableTests {
    private static let day: Int64 = 86_400_000
    private static let first = TableRange(isDescending: false, after: nil, limit: 50)
    private let boss = actor(ada, .admin)

    private func page<Asked: Query>(_ query: Asked, in rig: Rig) throws -> Asked.Answer {
        guard case .answer(let page) = try query.answer(from: rig.machine) else { throw Refusal.invalid }
        return page
    }

    private func people(
        _ text: String = "", _ range: TableRange = first, bots: [UserID] = [], in rig: Rig
    ) throws -> TablePage<PersonRow> {
        var filter = PeopleFilter(
            text: text, statuses: PersonStatus.allCases, roles: Role.allCases, order: .name,
            activeSince: rig.now.advanced(byMilliseconds: -30 * Self.day))
        filter.bots = bots
        return try self.page(ListPeopleTable(ShardID(1), filter, range, viewer: self.boss), in: rig)
    }

    private func rig(_ names: [String], from first: UInt64 = 1) -> Rig {
        var rig = Rig()
        for (number, name) in zip(first..., names) {
            var record = account(number)
            record.displayName = name
            record.email = "p\(number)@example.org"
            rig.apply(CreateUser(record))
        }
        return rig
    }

    @Test(arguments: [false, true]) func `pages of several shards give each row once, in order`(isDescending: Bool)
        throws
    {
        let rigs = [self.rig(["zoe", "Émile", "Alex Kim", "Ben"]), self.rig(["Alex Kim", "Fay", "dan"], from: 10)]
        var names: [String] = []
        var after: TablePosition?
        for _ in 0..<4 {
            let range = TableRange(isDescending: isDescending, after: after, limit: 2)
            var page = TablePage<PersonRow>.empty
            for rig in rigs { page.merge(try TablePage(encoded: self.people("", range, in: rig).encoded), in: range) }
            #expect(page.count(PersonStatus.allCases, Role.allCases) == 7)
            #expect(page.rows.allSatisfy { $0.user.passwordHash.isEmpty })
            names += page.rows.map(\.user.displayName)
            after = page.next.flatMap { TablePosition($0.description) }
        }
        let sorted = ["Alex Kim", "Alex Kim", "Ben", "dan", "Émile", "Fay", "zoe"]
        #expect(names == (isDescending ? sorted.reversed() : sorted))
        #expect(after == nil)
    }

    @Test func `a search finds parts of names and addresses in any script, and no bots`() throws {
        let rig = self.rig(["Ada Lindqvist", "Иван Петров", "佐藤 花子", "Ada Bot"])
        func found(_ text: String) throws -> [UInt64] {
            try self.people(text, bots: [user(4)], in: rig).rows.map(\.user.id.low)
        }
        #expect(try found("QVIST ada") == [1])
        #expect(try found("иван") == [2])
        #expect(try found("花子") == [3])
        #expect(try found("p2@example") == [2])
        #expect(try found("@user3") == [3])
        #expect(try found("bot").isEmpty)
    }

    @Test func `the last activity outlasts a sign-out, but not an erasure`() throws {
        var rig = self.rig(["a", "b", "c"])
        let start = rig.now
        rig.apply(StartSessionOn(device(1, of: ada, at: start), browser))
        rig.pass(milliseconds: Self.day)
        let refreshed = rig.now
        rig.apply(RotateSession(user(ada), session(1), generation: 1))
        rig.pass(milliseconds: 31 * Self.day)
        rig.apply(StartSessionOn(device(2, of: grace, at: rig.now), browser))
        rig.apply(EndSession(user(ada), session(1)))
        let page = try self.people(in: rig)
        #expect(page.rows.map(\.lastActiveAt) == [refreshed, rig.now, nil])
        #expect(PersonStatus.allCases.map { page.count([$0], [.member]) } == [1, 1, 1, 0])
        #expect(try rig.restored() == rig.machine)
        let standing = Standing(role: .member, deactivatedAt: rig.now, version: 9, policy: .anonymise)
        rig.receive(.setStanding(user(grace), standing), for: .user(user(grace)))
        #expect(rig.machine.users[user(grace)]?.lastActiveAt == nil)
        #expect(try rig.restored() == rig.machine)
    }

    @Test func `before data version 5 no activity is stored`() {
        var rig = self.rig(["a"])
        rig.rules = .fourth
        rig.apply(StartSessionOn(device(1, of: ada, at: rig.now), browser))
        #expect(rig.machine.users[user(ada)]?.lastActiveAt == rig.now)
        rig.apply(EndSession(user(ada), session(1)))
        #expect(rig.machine.users[user(ada)]?.lastActiveAt == nil)
    }

    @Test func `other people's private channels and their webhooks are only counted`() throws {
        var rig = Rig.withRooms()
        for (number, room) in zip(UInt64(1)..., [general, secret]) {
            rig.apply(PutHook(room, HookID(high: 8, low: number), name: "ci", secret: .zero, by: actor(ada)))
        }
        func query(_ text: String, _ viewer: Principal) -> ListChannelTable {
            ListChannelTable(
                ShardID(1), text: text, statuses: ChannelStatus.allCases, order: .members, Self.first, viewer: viewer)
        }
        let other = actor(grace, .admin)
        #expect(try self.page(query("", self.boss), in: rig).rows.map(\.channel.id) == [secret, general])
        for text in ["secret", "nothing"] {
            let page = try self.page(query(text, other), in: rig)
            #expect(page.rows.isEmpty && page.hiddenCount == 1 && page.count(ChannelStatus.allCases) == 0)
        }
        let hooks = try self.page(ListHookTable(ShardID(1), Self.first, viewer: other), in: rig)
        #expect(hooks.rows.map(\.channel.id) == [general] && hooks.visibleCount == 1 && hooks.hiddenCount == 1)
        #expect(rig.answer(query("", actor(ada, .moderator))) == .answer(.refused(.forbidden)))
    }

    @Test func `a report notifies the other moderators once`() throws {
        var rig = Rig.directory(people: 5)
        rig.machine.registry.activeVersion = .fifth
        for number in UInt64(2)...4 {
            rig.apply(SetStanding(user(number), role: .moderator, isDeactivated: nil, policy: nil, by: actor(ada)))
        }
        rig.apply(SetStanding(user(4), role: nil, isDeactivated: true, policy: nil, by: actor(ada)))
        func notified(of seq: UInt64, by reporter: UInt64) -> [UInt64] {
            let message = MessageID(channel: general, seq: seq)
            let flag = FlagRecord(
                id: FlagID.of(message, by: user(reporter)), message: message, author: user(3), reporter: user(reporter),
                reason: "", excerpt: "", at: rig.now, resolution: nil)
            let before = rig.machine.outbox.count
            rig.receive(.fileFlag(flag), for: .directory)
            return rig.machine.outbox[before...].compactMap {
                if case .reportFiled(let moderator) = $0.effect { moderator.low } else { nil }
            }
        }
        #expect(notified(of: 1, by: 5) == [1, 2])
        #expect(notified(of: 1, by: 2).isEmpty, "the message was reported already")
        #expect(notified(of: 2, by: 5).isEmpty, "one person's reports come in a burst")
        rig.pass(milliseconds: 11 * 60_000)
        #expect(notified(of: 3, by: 2) == [1])
        rig.rules = .fourth
        #expect(notified(of: 4, by: 5).isEmpty)
    }

    @Test func `the workspace's icon stays until it is replaced, also in a restored machine`() throws {
        var rig = Rig.directory()
        let icon = file(1, in: 0)
        let set = ConfigureWorkspace(WorkspacePatch(name: "Harbor"), options: [.set(\.icon, icon)], by: self.boss)
        #expect(rig.apply(set) == .refused(.unusableFile))
        #expect(rig.machine.workspace.name.isEmpty)
        rig.upload(icon, by: ada, home: .workspace)
        rig.apply(set)
        #expect(try rig.restored() == rig.machine)
        rig.idle(hours: 48)
        #expect(rig.machine.workspace.icon == icon && rig.file(icon) != nil)
        rig.apply(ConfigureWorkspace(options: [.set(\.icon, nil)], by: self.boss))
        #expect(rig.file(icon) == nil)
        #expect(try rig.restored() == rig.machine)
    }
}
