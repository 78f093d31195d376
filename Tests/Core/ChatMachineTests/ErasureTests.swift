import ChatModel
import ClusterModel
import MemoryProjection
import Placement
import Testing

@testable import ChatMachine

/// The directory and one shard. Ada is the administrator and owns both channels; Grace is in the public one.
private struct Workspace {
    private static let map = ShardMap(shardCount: 1)
    static let admin = actor(ada, .admin)

    var directory = Rig(shard: .directory, map: Workspace.map)
    var shard = Rig(map: Workspace.map)

    init() {
        self.apply(Initialise(DirectoryTests.secrets, .open))
        for (number, name) in [(ada, "ada"), (grace, "hopper"), (linus, "linus")] {
            let unique = UniqueName(kind: .user, name: name)
            self.apply(ReserveAccount(unique, user(number), displayName: name.uppercased(), invite: nil))
            self.apply(
                CreateUser(
                    UserRecord(
                        id: user(number), username: name, displayName: name.uppercased(), email: "\(name)@example.org",
                        role: number == ada ? .admin : .member, passwordHash: "hash-\(name)", createdAt: .zero)))
            self.apply(ConfirmName(unique, .user(user(number))))
        }
        self.create(general, "general", .public)
        self.create(secret, "secret", .private)
        self.apply(JoinChannel(general, by: actor(grace)))
    }

    @discardableResult
    mutating func create(_ id: ChannelID, _ name: String, _ type: ChannelType) -> CommandResult {
        let claim = self.apply(ClaimName(UniqueName(kind: .channel, name: name), id, listed: type == .public, epoch: 0))
        guard claim == .done else { return claim }
        self.apply(
            CreateNamedChannel(NewChannel(id: id, name: name, folded: name, type: type, topic: ""), by: actor(ada)))
        return .done
    }

    /// Also delivers its effects, and theirs.
    @discardableResult
    mutating func apply(_ command: any Command) -> CommandResult {
        let result = command.shardKey == .directory ? self.directory.apply(command) : self.shard.apply(command)
        self.deliver()
        return result
    }

    private mutating func deliver() {
        for _ in 0..<10_000 {
            if let entry = self.directory.machine.outbox.first {
                self.shard.apply(ApplyEffect(entry))
                self.directory.apply(OutboxDelivered(target: ShardID(1), through: entry.position))
            } else if let entry = self.shard.machine.outbox.first {
                self.directory.apply(ApplyEffect(entry))
                self.shard.apply(OutboxDelivered(target: .directory, through: entry.position))
            } else {
                return
            }
        }
    }

    @discardableResult
    mutating func post(_ text: String, by author: UInt64, to channel: ChannelID = general) throws -> MessageID {
        try #require(self.apply(PostMessage(channel, content(text), by: actor(author), key(author, text))).event)
            .messageID
    }

    @discardableResult
    mutating func erase(_ person: UInt64, _ messages: ErasedMessages) -> CommandResult {
        self.apply(ErasePerson(user(person), messages: messages, by: Self.admin))
    }

    /// Runs the background steps. Each starts from the rows, as under a new leader.
    ///
    /// - Returns: how many there were.
    @discardableResult
    mutating func finish() throws -> Int {
        var steps = 0
        while steps < 100, self.shard.machine.nextTimer == .zero {
            let restored = try self.shard.restored()
            #expect(restored == self.shard.machine)
            self.shard.machine = restored
            self.shard.apply(TimersDue())
            #expect(self.shard.effects.events.count <= ErasureBudget.changesMax)
            self.deliver()
            steps += 1
        }
        #expect(try self.shard.restored() == self.shard.machine)
        #expect(try self.directory.restored() == self.directory.machine)
        return steps
    }

    func isDeleted(_ message: MessageID) -> Bool? { self.shard.machine.find(message)?.mark.isDeleted }

    func reactors(of message: MessageID) -> [UserID] {
        self.shard.machine.channels[message.channel]?.content.reactions(to: message.seq).groups
            .flatMap { $0.entries.map(\.user) } ?? []
    }

    /// Whether a record or an item has these bytes.
    func stores(_ text: String) -> Bool {
        func has(_ bytes: [UInt8]) -> Bool { bytes.indices.contains { bytes[$0...].starts(with: text.utf8) } }
        return [self.directory, self.shard].contains { rig in
            rig.rows.records.contains { has($0.key.key) || has($0.value) }
                || rig.rows.items.contains { has($0.value) }
        }
    }
}

@Suite struct ErasureTests {
    @Test func `no row keeps a name, and the names are free again`() throws {
        var world = Workspace()
        world.apply(ChangeUsername(of: user(grace), to: "murray", by: Workspace.admin))
        world.apply(StartSessionOn(device(1, of: grace, at: world.shard.now), browser))
        let message = try world.post("kept", by: grace)
        #expect(world.stores("hopper") && world.stores("murray"))
        #expect(world.erase(grace, .keep) == .done)
        try world.finish()
        for text in ["hopper", "HOPPER", "murray"] { #expect(!world.stores(text), "\(text)") }
        #expect(world.directory.machine.account(user(grace))?.username == "deleted-1")
        #expect(world.shard.machine.users[user(grace)]?.record.username == "deleted-1")
        #expect(world.shard.machine.users[user(grace)]?.sessions.isEmpty == true)
        #expect(world.isDeleted(message) == false && !world.shard.machine.isMember(user(grace), of: general))
        for (number, name) in [(UInt64(8), "hopper"), (9, "murray")] {
            let again = ReserveAccount(UniqueName(kind: .user, name: name), user(number), displayName: "", invite: nil)
            #expect(world.apply(again) == .reserved(.member))
        }
    }

    @Test func `an erased account cannot come back or get a name`() {
        var world = Workspace()
        let (person, admin) = (user(grace), Workspace.admin)
        world.apply(SetStanding(person, role: nil, isDeactivated: true, policy: .keep, by: admin))
        #expect(world.erase(grace, .keep) == .done)
        let changes: [any Command] = [
            SetStanding(person, role: nil, isDeactivated: false, policy: nil, by: admin),
            SetStanding(person, role: .admin, isDeactivated: nil, policy: nil, by: admin),
            ChangeUsername(of: person, to: "back", by: admin),
            UpdateProfile(person, ProfilePatch(email: .set("back@example.org")), by: admin),
            ChangePassword(person, to: "new", replacing: nil, keeping: nil),
        ]
        for change in changes { #expect(world.apply(change) == .refused(.userErased), "\(change.kind)") }
        #expect(world.apply(AddMember(secret, person, by: admin)) == .refused(.userDeactivated))
    }

    @Test func `only an administrator erases, never the last one, and a repeat changes nothing`() {
        var world = Workspace()
        #expect(
            world.apply(ErasePerson(user(linus), messages: .keep, by: actor(grace, .admin))) == .refused(.forbidden))
        #expect(world.erase(ada, .keep) == .refused(.conflict))
        #expect(world.erase(99, .keep) == .refused(.notFound))
        world.directory.signUp(7, called: "deleted-1")
        #expect(world.erase(grace, .delete) == .done)
        #expect(world.directory.machine.account(user(grace))?.username == "deleted-2")
        let before = world.directory.machine.directory
        #expect(world.erase(grace, .delete) == .done && world.erase(grace, .keep) == .done)
        #expect(world.directory.machine.directory == before)
    }

    @Test func `messages and reactions go in steps, also where the person has left`() throws {
        var world = Workspace()
        world.apply(AddMember(secret, user(grace), by: actor(ada)))
        let others = try [general, secret].map { try world.post("ada's \($0)", by: ada, to: $0) }
        for message in others {
            for person in [ada, grace] { world.apply(React(message, emoji: "👍", by: actor(person), nil)) }
        }
        world.apply(LeaveChannel(secret, by: actor(grace)))
        let own = try (0..<1_200).map { try world.post("text \($0)", by: grace) }
        world.erase(grace, .keep)
        try world.finish()
        #expect(world.reactors(of: others[1]).count == 2)

        world.erase(grace, .delete)
        let progress = GetErasure(of: user(grace), in: ShardID(1))
        let running = ErasureProgress(.delete, channelsLeft: 2, heldChannels: 0)
        #expect(world.shard.answer(progress) == .answer(GetErasure.result.wrap(running)))
        #expect(try world.finish() == 3)
        #expect(own.allSatisfy { world.isDeleted($0) == true })
        #expect(others.allSatisfy { world.isDeleted($0) == false && world.reactors(of: $0) == [user(ada)] })
    }

    @Test func `an import brings back neither the messages nor the membership`() throws {
        var world = Workspace()
        world.erase(grace, .delete)
        let (id, admin, start) = (channel(5), Workspace.admin, Timestamp(milliseconds: 1_000))
        let new = NewChannel(id: id, name: "old", folded: "old", type: .public, topic: "")
        world.apply(ImportChannel(new, people: [], creator: user(ada), createdAt: start, by: admin))
        var liked = ImportedMessage(ImportPosition(at: start, number: 1), by: user(ada), content("stays"))
        liked.reactions = [.init(emoji: "👍", users: [user(grace), user(linus)])]
        let own = ImportedMessage(ImportPosition(at: start, number: 0), by: user(grace), content("goes"))
        world.apply(ImportMessages(id, [own, liked], by: admin))
        world.apply(ImportMembers(id, [ImportedMember(user(grace))], by: admin))
        let index = try #require(world.shard.machine.channels[id]?.index)
        let messages = (1...index.head).filter(index.isMessage).map { MessageID(channel: id, seq: $0) }
        #expect(messages.map(world.isDeleted) == [true, false])
        #expect(messages.last.map(world.reactors) == [user(linus)])
        #expect(!world.shard.machine.isMember(user(grace), of: id))
    }

    @Test func `a deleted channel is gone at once, and its history follows`() throws {
        var world = Workspace()
        world.apply(ConfigureWorkspace(options: [.set(\.defaultChannels, [general])], by: Workspace.admin))
        try world.post("old", by: grace)
        world.shard.idle(hours: 30)
        let recent = try world.post("recent", by: grace)
        let elsewhere = try world.post("elsewhere", by: ada, to: secret)
        #expect(world.apply(DeleteChannel(general, by: actor(ada))) == .refused(.forbidden))
        #expect(world.apply(DeleteChannel(secret, by: actor(linus, .admin))) == .refused(.notFound))
        for _ in 0..<2 { #expect(world.apply(DeleteChannel(general, by: Workspace.admin)) == .done) }
        #expect(world.shard.answer(GetChannel(general, viewer: Workspace.admin)) == .answer(.refused(.notFound)))
        #expect(world.shard.answer(ListMemberships(user(grace))) == .answer(.memberships([])))
        #expect(world.apply(JoinChannel(general, by: actor(linus))) == .refused(.notFound))
        #expect(world.directory.machine.workspace.defaultChannels.isEmpty)
        #expect(world.create(channel(6), "general", .public) == .done)

        try world.finish()
        #expect(world.shard.machine.channels[general]?.index.floor == recent.seq - 1)
        #expect(world.isDeleted(recent) == true)
        #expect(try world.post("elsewhere", by: ada, to: secret) == elsewhere, "other channels keep their keys")
        world.shard.idle(hours: 25)
        try world.finish()
        #expect(world.shard.machine.channels[general]?.index.isEmpty == true)
        #expect(world.shard.machine.erasures.purging.isEmpty)
    }

    @Test func `open reports go with their messages, also one that is still on its way`() throws {
        var world = Workspace()
        let messages = [
            try world.post("a", by: grace), try world.post("b", by: ada), try world.post("c", by: ada, to: secret),
        ]
        func report(_ message: MessageID, by reporter: UInt64 = ada) -> FlagMessage {
            FlagMessage(message, reason: "rude", excerpt: "quoted \(message.channel == secret)", by: actor(reporter))
        }
        func reported() -> Set<MessageID> { Set(world.directory.machine.directory.flags.map(\.message)) }
        for message in messages { world.apply(report(message)) }
        world.erase(grace, .keep)
        #expect(reported() == Set(messages))
        world.erase(grace, .delete)
        #expect(reported() == Set(messages[1...]))

        world.apply(JoinChannel(general, by: actor(linus)))
        world.shard.apply(report(messages[1], by: linus))
        #expect(!world.shard.machine.outbox.isEmpty)
        world.apply(DeleteChannel(general, by: Workspace.admin))
        try world.finish()
        #expect(reported() == [messages[2]])
        #expect(!world.stores("quoted false") && world.stores("quoted true"))
    }

    @Test func `a hold prevents both, and keeps what is erased in the channels that it covers`() throws {
        var world = Workspace()
        let message = try world.post("evidence", by: grace)
        let hold = HoldID(high: 9, low: 9)
        world.apply(
            CreateHold(hold, name: "Dispute", HoldScope(users: [user(linus)], channels: [general]), by: Workspace.admin)
        )
        #expect(world.erase(linus, .keep) == .refused(.onHold))
        #expect(world.apply(DeleteChannel(general, by: Workspace.admin)) == .refused(.onHold))
        #expect(world.apply(DeleteChannel(secret, by: Workspace.admin)) == .done)
        #expect(world.erase(grace, .delete) == .done)
        try world.finish()
        let done = ErasureProgress(.delete, channelsLeft: 0, heldChannels: 1)
        #expect(
            world.shard.answer(GetErasure(of: user(grace), in: ShardID(1))) == .answer(GetErasure.result.wrap(done)))
        #expect(world.isDeleted(message) == true)
        #expect(world.shard.machine.holds.content[general]?.people.map(\.username) == ["hopper"])
        #expect(world.stores("evidence"))

        world.apply(
            CreateHold(HoldID(high: 9, low: 10), name: "All", HoldScope(coversEverything: true), by: Workspace.admin))
        #expect(!world.shard.machine.isHeld(secret))
    }

    @Test func `a large channel loses its members in steps`() throws {
        var world = Workspace()
        for number in 100..<1_300 as Range<UInt64> { world.apply(AddMember(general, user(number), by: actor(ada))) }
        world.apply(DeleteChannel(general, by: Workspace.admin))
        #expect(world.shard.machine.isMember(user(1_299), of: general))
        #expect(world.shard.answer(GetChannel(general, viewer: actor(1_299))) == .answer(.refused(.notFound)))
        #expect(world.apply(PostMessage(general, content("late"), by: actor(1_299))).event == nil)
        #expect(try world.finish() == 2)
        #expect(world.shard.machine.channels[general]?.members.count == 0)
    }
}
