import ChatModel
import ClusterModel
import MemoryProjection
import Placement
import Testing

@testable import ChatMachine

private let importer = actor(9, .admin)
private let old = channel(7)
private let day: Int64 = 86_400_000

private func at(_ milliseconds: Int64) -> Timestamp { Timestamp(milliseconds: 1_500_000_000_000 + milliseconds) }

private func said(_ time: Int64, _ number: UInt32 = 0, by author: UInt64 = ada, to root: ImportPosition? = nil)
    -> ImportedMessage
{
    var message = ImportedMessage(ImportPosition(at: at(time), number: number), by: user(author), content("hello"))
    message.root = root
    return message
}

extension Rig {
    fileprivate static func importing(_ type: ChannelType = .public) -> Rig {
        var rig = Rig.withRooms()
        let new = NewChannel(id: old, name: "old", folded: "old", type: type, topic: "")
        rig.apply(ImportChannel(new, creator: user(ada), createdAt: at(0), by: importer))
        return rig
    }

    @discardableResult
    fileprivate mutating func counts(_ command: any Command) throws -> ImportCounts {
        try #require(ResultCase<ImportProgress>.importProgress.unwrap(self.apply(command))).counts
    }

    @discardableResult
    fileprivate mutating func add(_ messages: ImportedMessage...) throws -> ImportCounts {
        try self.counts(ImportMessages(old, messages, by: importer))
    }

    fileprivate mutating func finish(_ members: ImportedMember...) throws {
        try self.counts(ImportMembers(old, members, by: importer))
        try self.counts(FinishImport(old, archivedAt: nil, by: importer))
    }

    fileprivate func unread(of person: UInt64) -> UInt32? {
        self.machine.channels[old]?.view(for: user(person), since: self.machine.secondRulesSince).counts?.unread
    }

    fileprivate var created: [DurableEvent] { self.effects.events.filter(\.isMessage) }
}

@Suite struct ImportedHistoryTests {
    @Test func `events have their own times, which rise, and the shard's clock stays`() throws {
        var rig = Rig.importing()
        var first = said(10)
        first.editedAt = at(500)
        first.pin = .init(by: user(grace), at: at(600))
        first.reactions = [.init(emoji: "👍", users: [user(grace), user(linus), user(grace)])]
        try rig.add(first, said(20, by: linus))
        #expect(rig.effects.events.map(\.at) == [at(10), at(10), at(10), at(10), at(10), at(20)])
        #expect(rig.machine.clock == rig.now)
        let seq = try #require(rig.created.first).seq
        #expect(rig.machine.channels[old]?.content.state(of: seq)?.pinnedAt == at(600))
        #expect(rig.machine.channels[old]?.content.reactions(to: seq).count == 2)
        try rig.finish(ImportedMember(user(ada)))
        #expect(rig.machine.channels[old]?.member(user(ada))?.joinedAt == at(20))
        #expect(try rig.restored() == rig.machine)
    }

    @Test func `a repetition adds nothing, days later too`() throws {
        var rig = Rig.importing()
        try rig.add(said(10), said(10, 1))
        rig.tick(milliseconds: 3 * day)
        rig.machine = try rig.restored()
        let counts = try rig.add(said(10), said(10, 1), said(10, 2))
        #expect(counts.repeated == 2 && counts.imported == 1)
        try rig.finish(ImportedMember(user(ada)))
        let head = rig.machine.head(of: old)
        try rig.add(said(10), said(10, 1), said(10, 2))
        try rig.finish(ImportedMember(user(ada)))
        #expect(rig.machine.head(of: old) == head)
    }

    @Test func `a root is found by its position, and a reply without one is a message`() throws {
        var rig = Rig.importing()
        var first = said(10)
        first.reactions = [.init(emoji: "👍", users: [user(grace)])]
        var root = said(10, 1)
        root.isDeleted = true
        try rig.add(first, root)
        let seq = try #require(rig.created.last).seq
        let counts = try rig.add(
            said(20, by: grace, to: root.position), said(30, to: ImportPosition(at: at(20))),
            said(40, to: ImportPosition(at: at(15))))
        #expect(rig.created.map { rig.machine.channels[old]?.index[$0.seq]?.root } == [seq, seq, nil])
        #expect(counts.missingRoots == 1 && rig.machine.channels[old]?.index[seq]?.isDeleted == true)
        #expect(rig.machine.channels[old]?.content.thread(of: seq)?.lastReplyAt == at(30))
        try rig.finish(ImportedMember(user(grace)))
        try rig.add(said(50, to: root.position))
        let follow = rig.machine.channels[old]?.content.follow(user(grace), of: seq)
        #expect(follow?.isFollowing == true && follow?.readSeq == rig.created.first?.seq)
        #expect(try rig.restored() == rig.machine)
    }

    @Test func `nobody can write to a channel until its import is finished`() throws {
        var rig = Rig.importing()
        try rig.add(said(10))
        #expect(rig.apply(JoinChannel(old, by: actor(grace))) == .refused(.channelArchived))
        try rig.finish(ImportedMember(user(ada)))
        try rig.add(said(20))
        #expect(rig.apply(PostMessage(old, content("now"), by: actor(ada), nil)) == .refused(.channelArchived))
        try rig.finish()
        #expect(rig.apply(PostMessage(old, content("now"), by: actor(ada), nil)).event?.at == rig.now)
    }

    @Test func `a channel that is in use gets neither older messages nor members`() throws {
        var rig = Rig.importing(.private)
        try rig.add(said(10))
        try rig.finish(ImportedMember(user(ada), role: .owner), ImportedMember(user(grace)))
        rig.apply(LeaveChannel(old, by: actor(grace)))
        #expect(try rig.add(said(20)).late == 1)
        let members = [ImportedMember(user(grace)), ImportedMember(importer.user)]
        #expect(try rig.counts(ImportMembers(old, members, by: importer)).late == 2)
        try rig.counts(FinishImport(old, archivedAt: at(30), by: importer))
        #expect(rig.machine.channels[old]?.record.archivedAt == nil)
    }

    @Test func `all is read unless the export says otherwise`() throws {
        var rig = Rig.importing()
        try rig.add(said(10), said(20), said(30))
        try rig.finish(ImportedMember(user(grace)), ImportedMember(user(linus), readUntil: at(10)))
        #expect(rig.unread(of: grace) == 0 && rig.unread(of: linus) == 2)
        try rig.add(said(40))
        try rig.finish(ImportedMember(user(grace)), ImportedMember(user(linus)))
        #expect(rig.unread(of: grace) == 0 && rig.unread(of: linus) == 3)
    }

    @Test func `neither people nor webhooks hear of imported messages`() throws {
        var rig = Rig.importing()
        rig.apply(Initialise(DirectoryTests.secrets, .open))
        rig.signUp(ada)
        let hook = OutgoingHook(
            id: HookID(high: 9, low: 7), name: "ci", url: "https://ci.example/", events: EventKinds(.messageCreated),
            channels: nil, secret: "whsec_a", createdBy: user(ada), createdAt: .zero, version: 1)
        rig.receive(.hookChanged(hook), for: .shard(ShardID(1)))
        try rig.finish(ImportedMember(user(ada)), ImportedMember(user(grace)))
        var message = said(10)
        message.content.mentions = [Mention(user: user(grace), name: "grace")]
        message.content.broadcast = .channel
        try rig.add(message)
        #expect(rig.effects.notices.isEmpty && rig.machine.hookQueues.map(\.lanes.count) == [0])
        try rig.finish()
        rig.apply(PostMessage(old, content("now"), by: actor(ada), nil))
        #expect(rig.machine.hookQueues.map(\.lanes.count) == [1])
    }

    @Test func `what retention would delete is not imported`() throws {
        var rig = Rig.importing()
        try rig.finish(ImportedMember(user(ada), role: .owner))
        rig.machine.channels[old]?.extra.retentionDays = 2
        let yesterday = rig.now.milliseconds - at(0).milliseconds - day
        let counts = try rig.add(said(10), said(yesterday))
        #expect(counts.expired == 1 && counts.imported == 1)
    }

    @Test func `a file becomes its author's, and is hidden from the importer afterwards`() throws {
        var rig = Rig.importing(.private)
        var message = said(10, by: grace)
        message.content.files = [AttachedFile(file(1))]
        #expect(rig.apply(ImportMessages(old, [said(5), message], by: importer)) == .refused(.unusableFile))
        rig.upload(file(1), by: 9, home: .channel(old), role: .admin)
        #expect(try rig.add(said(5), message).imported == 2)
        #expect(rig.machine.files[file(1)]?.uploader == user(grace) && rig.machine.fileBytes(of: importer.user) == 0)
        #expect(rig.answer(GetFile(file(1), for: importer)) == .answer(.refused(.notFound)))
        #expect(try rig.restored() == rig.machine)
    }

    @Test func `a later file is no edit and no use, and goes with its message`() throws {
        var rig = Rig.importing(.private)
        try rig.add(said(10, by: grace))
        let id = try #require(rig.created.first).messageID
        try rig.finish(ImportedMember(user(grace)))
        rig.upload(file(1), by: 9, home: .channel(old), role: .admin)
        let snapshot = MessageSnapshot(content: content("hello"), editedAt: nil, version: 0)
        func amend(by actor: Principal) -> AmendImportedMessage {
            AmendImportedMessage(id, snapshot, .file(file(1), text: ""), by: actor)
        }
        #expect(rig.apply(amend(by: actor(grace))) == .refused(.forbidden))
        #expect(rig.apply(amend(by: importer)) == .done)
        guard case .messageEdited(let view) = rig.effects.events.first?.body else { return #expect(Bool(false)) }
        #expect(view.editedAt == nil && view.content.files.map(\.id) == [file(1)] && view.content.text.isEmpty)
        #expect(rig.machine.files[file(1)]?.uploader == user(grace))
        #expect(rig.apply(amend(by: importer)) == .refused(.conflict))
        #expect(try rig.add(said(20)).imported == 1)
        try rig.finish()
        #expect(try rig.restored() == rig.machine)
        rig.apply(DeleteMessage(id, asModerator: false, by: actor(grace), nil))
        #expect(rig.machine.files[file(1)] == nil)
    }

    @Test func `a message that was written in Roost cannot be amended`() throws {
        var rig = Rig.importing()
        try rig.add(said(10))
        try rig.finish(ImportedMember(user(ada)))
        rig.apply(PostMessage(old, content("new"), by: actor(ada), nil))
        let id = try #require(rig.created.first).messageID
        let snapshot = MessageSnapshot(content: content("new"), editedAt: nil, version: 0)
        #expect(rig.apply(AmendImportedMessage(id, snapshot, .microseconds(1), by: importer)) == .refused(.notFound))
    }

    @Test func `joining a default channel does not shut out a later export`() throws {
        var rig = Rig.importing()
        try rig.add(said(10))
        try rig.finish(ImportedMember(user(ada)))
        rig.receive(.joinAsImported(old, user(linus)), for: .channel(old))
        #expect(rig.machine.isMember(user(linus), of: old))
        #expect(try rig.add(said(20)).imported == 1)
        #expect(try rig.restored() == rig.machine)
    }

    @Test func `erasing a person reaches channels in which they only wrote`() throws {
        var rig = Rig.importing()
        try rig.add(said(10, by: linus))
        let seq = try #require(rig.created.first).seq
        let standing = Standing(role: .member, deactivatedAt: rig.now, version: 5, policy: .redact)
        rig.receive(.setStanding(user(linus), standing), for: .user(user(linus)))
        rig.apply(TimersDue())
        #expect(rig.machine.channels[old]?.index[seq]?.isDeleted == true)
    }

    @Test func `only administrators import, and only into imported channels`() {
        var rig = Rig.importing()
        #expect(rig.apply(ImportMessages(old, [said(10)], by: actor(ada, .moderator))) == .refused(.forbidden))
        #expect(rig.apply(ImportMessages(secret, [said(10)], by: importer)) == .refused(.alreadyExists))
        let member = ImportedMember(importer.user)
        #expect(rig.apply(ImportMembers(secret, [member], by: importer)) == .refused(.alreadyExists))
        #expect(rig.apply(ImportMessages(old, [said(20), said(10)], by: importer)) == .refused(.invalid))
    }

    @Test func `a creation that was cut off does not use up the id`() throws {
        var rig = Rig.withRooms()
        rig.apply(SettleChannelName(old, folded: "old"))
        let new = NewChannel(id: old, name: "old", folded: "old", type: .public, topic: "")
        #expect(try rig.counts(ImportChannel(new, creator: user(ada), createdAt: at(0), by: importer)).imported == 1)
        #expect(try rig.restored() == rig.machine)
    }
}

@Suite struct ImportedAccountTests {
    private static func person(_ number: UInt64, _ name: String, email: String? = nil) -> ImportedAccount {
        var account = ImportedAccount(id: user(number), username: name)
        account.email = email
        return account
    }

    private static func outcomes(_ rig: inout Rig, _ accounts: [ImportedAccount]) throws -> [AccountImportOutcome] {
        let result = rig.apply(ImportAccounts(accounts, by: actor(ada)))
        return try #require(ResultCase<[AccountImportOutcome]>.accountImports.unwrap(result))
    }

    @Test func `names and verified addresses are never shared`() throws {
        var rig = Rig.directory()
        let people = [
            Self.person(10, "ann", email: "a@b"), Self.person(11, "ann"), Self.person(12, "bo", email: "A@b"),
        ]
        let first = try Self.outcomes(&rig, people)
        #expect(first.map(\.status) == [.created, .nameTaken, .created])
        #expect(first.map(\.isAddressTaken) == [false, false, true])
        let again = try Self.outcomes(&rig, [Self.person(10, "other")])
        #expect(again == [AccountImportOutcome(.exists, username: "ann", isActive: true)])
        #expect(rig.apply(ImportAccounts(people, by: actor(grace, .admin))) == .refused(.forbidden))
        #expect(try rig.restored() == rig.machine)
    }

    @Test func `the user's shard gets a verified address and no password`() throws {
        var directory = Rig.directory()
        _ = try Self.outcomes(&directory, [Self.person(10, "ann", email: "a@b")])
        var shard = Rig()
        shard.receive(try #require(directory.machine.outbox.last).effect, for: .user(user(10)))
        #expect(try shard.machine.mailAccount(of: user(10)).isVerified)
        #expect(shard.machine.users[user(10)]?.record.passwordHash == "")
        #expect(try shard.restored() == shard.machine)
    }

    @Test func `only active people without a provider are unclaimed`() throws {
        var rig = Rig.directory()
        var (gone, bot) = (Self.person(11, "gone"), Self.person(12, "bot"))
        (gone.isDeactivated, bot.isBot) = (true, true)
        _ = try Self.outcomes(&rig, [Self.person(10, "ann"), gone, bot])
        let query = FindUnclaimedAccounts([ada, 10, 11, 12].map(user))
        #expect(rig.answer(query) == .answer(.users([user(10)])))
        rig.apply(LinkIdentity(IdentityKey(provider: "acme", subject: [1]), to: user(10), isOwnAction: false))
        #expect(rig.answer(query) == .answer(.users([])))
        #expect(try rig.restored() == rig.machine)
    }

    @Test func `an import pauses long before other commands are refused`() throws {
        var rig = Rig.directory()
        for batch in 0..<UInt64(ShardMachine.outboxMax / 1000) {
            _ = try Self.outcomes(&rig, (0..<100).map { Self.person(100 + batch * 100 + $0, "p\(batch)-\($0)x") })
        }
        #expect(rig.apply(ImportAccounts([Self.person(10, "ann")], by: actor(ada))) == .refused(.congested))
        #expect(!rig.machine.isCongested)
    }
}
