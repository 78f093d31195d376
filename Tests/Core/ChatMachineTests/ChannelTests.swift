import ChatModel
import ClusterModel
import MemoryProjection
import Testing

@testable import ChatMachine

@Suite struct ChannelTests {
    @Test func `creating a channel makes its creator the owner by event 1`() {
        var rig = Rig()
        rig.apply(CreateUser(account(ada)))
        let result = rig.apply(
            CreateNamedChannel(
                NewChannel(id: general, name: "general", folded: "general", type: .public, topic: "t"), by: actor(ada)))
        guard case .channel(let record) = result else { Issue.record("\(result)"); return }
        #expect(record.seq == 1 && record.memberCount == 1 && record.createdAt == rig.now)
        #expect(rig.effects.events.map(\.body) == [.memberJoined(user(ada), .owner)])
        #expect(rig.effects.notices.map(\.1) == [.channelJoined(general, seq: 1)])
    }

    @Test func `a repeated creation gives the same channel`() {
        var rig = Rig.withRooms()
        let before = rig.machine.stateHash
        let again = rig.apply(
            CreateNamedChannel(
                NewChannel(id: general, name: "general", folded: "general", type: .public, topic: ""), by: actor(ada)))
        guard case .channel(let record) = again else { Issue.record("\(again)"); return }
        #expect(record.id == general && rig.machine.stateHash == before && rig.effects.events.isEmpty)
        #expect(
            rig.apply(
                CreateNamedChannel(
                    NewChannel(id: general, name: "general", folded: "general", type: .public, topic: ""),
                    by: actor(grace)))
                == .refused(.alreadyExists))
    }

    @Test func `a creation's key gives the first channel and refuses another meaning`() {
        var rig = Rig.withRooms()
        let first = rig.apply(
            CreateNamedChannel(
                NewChannel(id: channel(7), name: "a", folded: "a", type: .public, topic: ""), by: actor(ada),
                key(ada, "k")))
        let again = rig.apply(
            CreateNamedChannel(
                NewChannel(id: channel(8), name: "a", folded: "a", type: .public, topic: ""), by: actor(ada),
                key(ada, "k")))
        #expect(first == again)
        #expect(
            rig.apply(
                CreateNamedChannel(
                    NewChannel(id: channel(8), name: "b", folded: "b", type: .public, topic: ""), by: actor(ada),
                    key(ada, "k", 2)))
                == .refused(.idempotencyKeyReused))
        #expect(rig.machine.head(of: channel(8)) == nil)
    }

    @Test func `an aborted channel can not be created and a created one not be aborted`() {
        var rig = Rig.withRooms()
        #expect(rig.apply(SettleChannelName(channel(9), folded: "x")) == .done)
        #expect(rig.apply(SettleChannelName(channel(9), folded: "x")) == .done)
        #expect(
            rig.apply(
                CreateNamedChannel(
                    NewChannel(id: channel(9), name: "x", folded: "x", type: .public, topic: ""), by: actor(ada)))
                == .refused(.aborted))
        rig.apply(
            CreateNamedChannel(
                NewChannel(id: channel(8), name: "y", folded: "y", type: .public, topic: ""), by: actor(ada)))
        #expect(rig.apply(SettleChannelName(channel(8), folded: "y")) == .refused(.alreadyExists))
    }

    @Test func `a guest creates nothing and direct channels have no way in yet`() {
        var rig = Rig.withRooms()
        #expect(
            rig.apply(
                CreateNamedChannel(
                    NewChannel(id: channel(9), name: "x", folded: "x", type: .public, topic: ""), by: actor(ada, .guest)
                ))
                == .refused(.forbidden))
        #expect(
            rig.apply(
                CreateNamedChannel(
                    NewChannel(id: channel(9), name: "x", folded: "x", type: .direct, topic: ""), by: actor(ada)))
                == .refused(.invalid))
    }

    @Test func `only public channels can be joined and not by guests`() {
        var rig = Rig.withRooms()
        #expect(rig.apply(JoinChannel(secret, by: actor(linus))) == .refused(.notFound))
        #expect(rig.apply(JoinChannel(channel(99), by: actor(linus))) == .refused(.notFound))
        #expect(rig.apply(JoinChannel(general, by: actor(linus, .guest))) == .refused(.notFound))
        #expect(rig.apply(JoinChannel(general, by: actor(linus))).membershipSeq == 3)
    }

    @Test func `joining twice is one event with the same answer`() {
        var rig = Rig.withRooms()
        let head = rig.machine.head(of: general)
        #expect(rig.apply(JoinChannel(general, by: actor(grace))).membershipSeq == 2)
        #expect(rig.apply(AddMember(general, user(grace), by: actor(ada))).membershipSeq == 2)
        #expect(rig.effects.events.isEmpty && rig.machine.head(of: general) == head)
    }

    @Test func `members bring others into a private channel and outsiders do not see it`() {
        var rig = Rig.withRooms()
        #expect(rig.apply(AddMember(secret, user(linus), by: actor(grace))) == .refused(.notFound))
        #expect(rig.apply(AddMember(secret, user(grace), by: actor(ada))).membershipSeq == 2)
        #expect(rig.apply(AddMember(secret, user(linus), by: actor(grace))).membershipSeq == 3)
        #expect(rig.apply(AddMember(secret, user(9), by: actor(linus, .guest))) == .refused(.forbidden))
        #expect(rig.apply(AddMember(general, user(9), by: actor(linus))) == .refused(.forbidden))
    }

    @Test func `owners remove others and everybody removes oneself`() {
        var rig = Rig.withRooms()
        rig.apply(AddMember(secret, user(grace), by: actor(ada)))
        rig.apply(AddMember(secret, user(linus), by: actor(ada)))
        #expect(rig.apply(RemoveMember(secret, user(linus), by: actor(grace))) == .refused(.forbidden))
        #expect(rig.apply(RemoveMember(secret, user(linus), by: actor(9))) == .refused(.notFound))
        #expect(rig.apply(RemoveMember(secret, user(linus), by: actor(ada))).membershipSeq == 4)
        #expect(rig.apply(RemoveMember(secret, user(linus), by: actor(ada))).membershipSeq == 4)
        #expect(rig.apply(LeaveChannel(secret, by: actor(grace))).membershipSeq == 5)
        #expect(rig.apply(LeaveChannel(secret, by: actor(grace))) == .refused(.notFound))
    }

    @Test func `the last owner stays while others are in a private channel`() {
        var rig = Rig.withRooms()
        rig.apply(AddMember(secret, user(grace), by: actor(ada)))
        #expect(rig.apply(LeaveChannel(secret, by: actor(ada))) == .refused(.lastOwner))
        rig.apply(LeaveChannel(secret, by: actor(grace)))
        #expect(rig.apply(LeaveChannel(secret, by: actor(ada))).membershipSeq == 4)
    }

    @Test func `after a removal every read of a private channel finds nothing`() {
        var rig = Rig.withRooms()
        rig.apply(AddMember(secret, user(grace), by: actor(ada)))
        rig.apply(PostMessage(secret, content("hush"), by: actor(ada), nil))
        let viewer = actor(grace)
        let queries: [any Query] = [
            GetChannel(secret, viewer: viewer), ListMembers(secret, viewer: viewer, after: nil, limit: 10),
            GetHistory(secret, viewer: viewer, .newest, limit: 10),
            GetMessage(MessageID(channel: secret, seq: 3), viewer: viewer),
            GetEvents(secret, viewer: viewer, after: 0, limit: 10),
        ]
        for query in queries { #expect(rig.answer(query) != .answer(.refused(.notFound)), "\(query)") }
        rig.apply(RemoveMember(secret, user(grace), by: actor(ada)))
        for query in queries { #expect(rig.answer(query) == .answer(.refused(.notFound)), "\(query)") }
        #expect(rig.answer(GetChannels([general, secret], viewer: viewer)) != .answer(.channelViews([])))
        guard case .answer(.channelViews(let seen)) = rig.answer(GetChannels([general, secret], viewer: viewer)) else {
            Issue.record("no channels")
            return
        }
        #expect(seen.map(\.state.channel.id) == [general])
    }

    @Test func `a public channel is read by all but guests`() {
        let rig = Rig.withRooms()
        #expect(
            rig.answer(GetHistory(general, viewer: actor(linus), .before(2), limit: 5000))
                == .needsHistory(.messages(general, .before(2), limit: 1000, head: 2)))
        #expect(
            rig.answer(GetHistory(general, viewer: actor(linus, .guest), .newest, limit: 5))
                == .answer(.refused(.notFound)))
        #expect(
            rig.answer(GetMessage(MessageID(channel: general, seq: 3), viewer: actor(linus)))
                == .answer(.refused(.notFound)))
    }

    @Test func `a feed that is at the head is answered without the disk`() {
        let rig = Rig.withRooms()
        #expect(rig.answer(GetFeed(general, after: 2, limit: 10)) == .answer(.events([], head: 2)))
        #expect(
            rig.answer(GetFeed(general, after: 1, limit: 10))
                == .needsHistory(.events(general, after: 1, limit: 10, head: 2)))
        #expect(rig.answer(GetFeed(channel(99), after: 0, limit: 10)) == .answer(.refused(.notFound)))
    }

    @Test func `members are listed by pages`() {
        var rig = Rig.withRooms()
        rig.apply(JoinChannel(general, by: actor(linus)))
        func page(_ after: UserID?, _ limit: UInt32) -> [UserID] {
            guard
                case .answer(.members(let members)) = rig.answer(
                    ListMembers(general, viewer: actor(ada), after: after, limit: limit))
            else { return [] }
            return members.map(\.user)
        }
        #expect(page(nil, 2) == [user(ada), user(grace)])
        #expect(page(user(grace), 2) == [user(linus)])
    }

    @Test func `an archived channel takes no writes`() throws {
        var rig = Rig.withRooms()
        let key = RecordKey.of(general)
        var record = try #require(
            rig.rows.records[MemoryProjection.Place(kind: RecordKind.channel.rawValue, key: key)].map {
                try ChannelRecord(encoded: $0)
            })
        record.archivedAt = rig.now
        rig.rows.records[MemoryProjection.Place(kind: RecordKind.channel.rawValue, key: key)] = record.encoded
        rig.machine = try rig.restored()
        #expect(rig.apply(PostMessage(general, content("x"), by: actor(ada), nil)) == .refused(.channelArchived))
        #expect(rig.apply(JoinChannel(general, by: actor(linus))) == .refused(.channelArchived))
        #expect(rig.apply(AddMember(general, user(linus), by: actor(ada))) == .refused(.channelArchived))
        #expect(rig.apply(LeaveChannel(general, by: actor(grace))) == .refused(.channelArchived))
    }
}
