import ChatModel
import ClusterModel
import MemoryProjection
import Testing

@testable import ChatMachine

@Suite struct ChannelRightsTests {
    private static let restricted = CommandResult.refused(.postingRestricted)
    /// Grace's message, from before any restriction.
    private static let root = MessageID(channel: general, seq: 3)

    /// Ada owns the channel, and Grace is a member.
    private static func rooms(_ patch: ChannelRightsPatch = ChannelRightsPatch(post: .owners)) -> Rig {
        var rig = Rig.withRooms()
        rig.apply(PostMessage(general, content("old"), by: actor(grace), key(grace, "old")))
        rig.apply(Self.set(patch))
        return rig
    }

    private static func set(_ patch: ChannelRightsPatch, by who: Principal = actor(ada)) -> UpdateChannelRights {
        UpdateChannelRights(UpdateChannel(general, ChannelPatch(), by: who), patch)
    }

    private static func post(by who: Principal) -> PostMessage { PostMessage(general, content("news"), by: who, nil) }

    private static func reply(alsoInChannel: Bool = false) -> PostMessage {
        let reply = MessageContent(text: "re", clientID: nil, thread: Self.root, isAlsoInChannel: alsoInChannel)
        return PostMessage(general, reply, by: actor(grace), nil)
    }

    private static func snapshot(_ text: String) -> MessageSnapshot {
        MessageSnapshot(content: content(text), editedAt: nil, version: 0)
    }

    private static func edit(_ message: MessageID, was text: String) -> EditMessage {
        EditMessage(message, text: "new", mentions: [], broadcast: nil, Self.snapshot(text), by: actor(grace))
    }

    private static func rights(in rig: Rig, of id: ChannelID = general) -> ChannelRights? {
        rig.machine.channels[id]?.extra.rights
    }

    @Test func `those who manage the channel post, by the role that they have now`() throws {
        var rig = Self.rooms()
        #expect(rig.apply(Self.post(by: actor(ada))).event != nil)
        #expect(rig.apply(Self.post(by: actor(grace, .moderator))).event != nil)
        #expect(rig.apply(Self.post(by: actor(grace))) == Self.restricted)
        #expect(rig.apply(Self.post(by: actor(ada, .guest))) == Self.restricted)
        #expect(rig.apply(Self.post(by: actor(linus))) == Self.restricted)
        #expect(rig.apply(Self.post(by: actor(linus, .guest))) == .refused(.notFound))
        rig.apply(SetChannelRole(general, user(grace), .owner, by: actor(ada)))
        rig.apply(SetChannelRole(general, user(ada), .member, by: actor(grace)))
        #expect(rig.apply(Self.post(by: actor(grace))).event != nil)
        #expect(rig.apply(Self.post(by: actor(ada))) == Self.restricted)
        #expect(try rig.restored() == rig.machine)
    }

    @Test func `the fast path decides as the full rule does`() throws {
        var twins = LoggedPostTests.Twins(Self.rooms())
        #expect(try twins.apply(Self.post(by: actor(grace))))
        #expect(twins.inPlace.effects.events.isEmpty)
        #expect(try twins.apply(Self.post(by: actor(ada))))
        #expect(try twins.apply(Self.set(ChannelRightsPatch(post: .everyone, reply: .owners))))
        #expect(try twins.apply(Self.post(by: actor(grace))))
        #expect(twins.taken == 1)
    }

    @Test func `a retry of an accepted post still returns it`() {
        var rig = Self.rooms()
        let retry = PostMessage(general, content("old"), by: actor(grace), key(grace, "old"))
        #expect(rig.apply(retry).event?.messageID == Self.root)
    }

    @Test func `replies have their own right, and need both to show in the channel`() throws {
        var rig = Self.rooms()
        let reply = try #require(rig.apply(Self.reply()).event).messageID
        #expect(rig.apply(Self.reply(alsoInChannel: true)) == Self.restricted)
        rig.apply(Self.set(ChannelRightsPatch(post: .everyone, reply: .owners)))
        #expect(rig.apply(Self.reply()) == Self.restricted)
        #expect(rig.apply(Self.reply(alsoInChannel: true)) == Self.restricted)
        #expect(rig.apply(Self.edit(reply, was: "re")) == Self.restricted)
        rig.apply(Self.set(ChannelRightsPatch(post: .owners, reply: .everyone)))
        rig.apply(Self.edit(reply, was: "re"))
        #expect(rig.effects.events.count == 1)
    }

    @Test func `a member neither edits, pins nor sets the topic, but reacts and deletes`() {
        var rig = Self.rooms()
        let refused: [any Command] = [
            Self.edit(Self.root, was: "old"), Pin(Self.root, Self.snapshot("old"), by: actor(grace)),
            UpdateChannel(general, ChannelPatch(topic: "mine"), by: actor(grace)),
            SetBookmark(Bookmark(id: "a", title: "b", url: "c"), in: general, by: actor(grace)),
        ]
        for command in refused { #expect(rig.apply(command) == Self.restricted, "\(command.kind)") }
        rig.apply(React(Self.root, emoji: "👍", by: actor(grace)))
        #expect(rig.effects.events.count == 1)
        rig.apply(DeleteMessage(Self.root, asModerator: false, by: actor(grace)))
        #expect(rig.effects.events.count == 1)
    }

    @Test func `a scheduled message fails when its channel has become restricted`() {
        var rig = Self.rooms()
        let effect = ShardEffect.postScheduled(ScheduledTests.message(1, at: rig.now), by: actor(grace))
        #expect(rig.receive(effect, for: .channel(general)) == Self.restricted)
    }

    @Test func `a poster is a member, posts, and loses the entry by leaving`() throws {
        var rig = Self.rooms(ChannelRightsPatch(post: .owners, add: .owners, posters: [user(grace)]))
        #expect(rig.apply(Self.set(ChannelRightsPatch(posters: [user(linus)]))) == .refused(.invalid))
        #expect(rig.apply(Self.post(by: actor(grace, .guest))).event != nil)
        let topic = ChannelPatch(topic: "mine")
        #expect(rig.apply(UpdateChannel(general, topic, by: actor(grace, .guest))) == .refused(.forbidden))
        #expect(rig.apply(AddMember(general, user(linus), by: actor(grace))) == .refused(.forbidden))
        #expect(rig.apply(Self.set(ChannelRightsPatch(post: .everyone), by: actor(grace))) == .refused(.forbidden))
        rig.apply(LeaveChannel(general, by: actor(grace)))
        #expect(rig.effects.events.map(\.body.kind) == [.channelUpdated, .memberLeft])
        #expect(rig.apply(JoinChannel(general, by: actor(grace))).membershipSeq != nil)
        #expect(rig.apply(Self.post(by: actor(grace))) == Self.restricted)
        #expect(rig.apply(AddMember(general, user(linus), by: actor(ada))).membershipSeq != nil)
        #expect(try rig.restored() == rig.machine)
    }

    @Test func `a new channel has its posters as members, and a retry resets nothing`() throws {
        var rig = Rig.withRooms()
        let new = NewChannel(id: channel(7), name: "news", folded: "news", type: .private, topic: "")
        let patch = ChannelRightsPatch(post: .owners, posters: [user(ada), user(linus)])
        let command = CreateChannelWithRights(CreateNamedChannel(new, by: actor(ada)), patch)
        rig.apply(command)
        #expect(Self.rights(in: rig, of: new.id) == patch.initial && rig.machine.isMember(user(linus), of: new.id))
        rig.apply(LeaveChannel(new.id, by: actor(linus)))
        rig.apply(command)
        #expect(Self.rights(in: rig, of: new.id)?.posters == [user(ada)])
        #expect(try rig.restored() == rig.machine)
    }

    @Test func `a change to 100 posters fits the audit log`() {
        var rig = Rig.withRooms()
        let posters = (UInt64(100)..<200).map { user($0) }
        for poster in posters { rig.apply(AddMember(general, poster, by: actor(ada))) }
        rig.apply(Self.set(ChannelRightsPatch(post: .owners, posters: posters)))
        guard case .audit(let note)? = rig.machine.outbox.last?.effect else {
            Issue.record("The change was not audited")
            return
        }
        #expect(note.isWellFormed && note.action == "channel.rights")
        #expect(note.details.dropFirst().flatMap { $0.value.split(separator: ",") }.count == 100)
    }

    @Test func `an import sets the rights until the channel is in use`() throws {
        var rig = Rig.withRooms()
        let (id, importer) = (channel(7), actor(9, .admin))
        let new = NewChannel(id: id, name: "old", folded: "old", type: .public, topic: "")
        rig.apply(ImportChannel(new, creator: user(ada), createdAt: rig.now, by: importer))
        let command = ImportChannelRights(id, ChannelRightsPatch(post: .owners, posters: [user(grace)]), by: importer)
        rig.apply(command)
        #expect(Self.rights(in: rig, of: id) == ChannelRightsPatch(post: .owners).initial)
        rig.apply(FinishImport(id, archivedAt: nil, by: importer))
        rig.apply(
            UpdateChannelRights(UpdateChannel(id, ChannelPatch(), by: importer), ChannelRightsPatch(post: .everyone)))
        rig.apply(command)
        #expect(Self.rights(in: rig, of: id)?.isDefault == true)
        #expect(try rig.restored() == rig.machine)
    }
}
