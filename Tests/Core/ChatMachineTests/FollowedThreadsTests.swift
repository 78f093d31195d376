import ChatModel
import ClusterModel
import Testing

@testable import ChatMachine

/// The list of threads that a person follows, and a channel's log without replies.
@Suite struct FollowedThreadsTests {
    private static func list(
        _ rig: Rig, of person: UInt64, in channels: [ChannelID] = [general, secret], isUnreadOnly: Bool = false,
        before: ThreadPlace? = nil, limit: UInt32 = 50
    ) throws -> ListThreads.Answer {
        let query = ListThreads(
            channels, viewer: actor(person), isUnreadOnly: isUnreadOnly, before: before, limit: limit)
        guard case .answer(let answer) = rig.answer(query) else { throw Refusal.invalid }
        return try #require(ListThreads.result.unwrap(answer))
    }

    private static func begun(_ rig: Rig, by person: UInt64) throws -> [MessageID] {
        guard case .answer(let answer) = rig.answer(GetOwnChannels([general, secret], viewer: actor(person))) else {
            throw Refusal.invalid
        }
        let own = try #require(GetOwnChannels.result.unwrap(answer))
        guard
            case .answer(.channelViews(let views)) = rig.answer(GetChannels([general, secret], viewer: actor(person)))
        else { throw Refusal.invalid }
        #expect(own.channels == views)
        return own.unreadThreads
    }

    @Test func `the newest activity comes first, and only what one may see`() throws {
        var rig = Rig.withRooms()
        let tea = rig.post("tea?", by: grace)
        let plan = rig.post("the plan", by: ada)
        let hidden = rig.post("hidden", by: ada, in: secret)
        for (author, root) in [(ada, tea), (grace, plan), (ada, hidden), (ada, tea)] {
            rig.pass(milliseconds: 1_000)
            rig.post("reply", by: author, in: root.channel, thread: root)
        }
        #expect(try Self.list(rig, of: ada).threads.map(\.root) == [tea, hidden, plan])
        let found = try Self.list(rig, of: grace)
        #expect(found.threads.map(\.root) == [tea, plan] && found.threads.map(\.state.unread) == [2, 0])
        #expect(found.threads[0].activeAt == rig.now && found.unread == 1)
        #expect(try Self.list(rig, of: grace, isUnreadOnly: true).threads.map(\.root) == [tea])
        #expect(try Self.list(rig, of: linus).threads.isEmpty)
        #expect(try Self.begun(rig, by: grace) == [tea])
        rig.machine = try rig.restored()
        #expect(try Self.list(rig, of: grace).threads == found.threads)
    }

    enum End: CaseIterable {
        case read, unfollow, leave, deleteReplies
    }

    @Test(arguments: End.allCases)
    func `nothing is unread any more`(after end: End) throws {
        var rig = Rig.withRooms()
        let root = rig.post("tea?", by: grace)
        let reply = rig.post("yes", by: ada, thread: root)
        #expect(try Self.begun(rig, by: grace) == [root])
        switch end {
        case .read: rig.apply(ReadThread(root, seq: reply.seq, by: actor(grace)))
        case .unfollow: rig.apply(FollowThread(root, isFollowing: false, by: actor(grace)))
        case .leave: rig.apply(LeaveChannel(general, by: actor(grace)))
        case .deleteReplies: rig.apply(DeleteMessage(reply, asModerator: false, by: actor(ada)))
        }
        #expect(try Self.begun(rig, by: grace) == [])
        let left = try Self.list(rig, of: grace)
        #expect(left.unread == 0 && left.threads.count == (end == .read || end == .deleteReplies ? 1 : 0))
    }

    @Test(arguments: [1, 2, 3, 7, 20] as [UInt32])
    func `pages are the whole list`(limit: UInt32) throws {
        var rig = Rig.withRooms()
        for number in 0..<20 {
            let root = rig.post("\(number)", by: grace)
            // Some have their last reply in the same millisecond.
            if number.isMultiple(of: 3) { rig.pass(milliseconds: 1) }
            rig.post("reply", by: ada, thread: root)
        }
        let whole = try Self.list(rig, of: grace).threads
        var pages: [FollowedThread] = []
        while case let page = try Self.list(rig, of: grace, before: pages.last?.place, limit: limit).threads,
            !page.isEmpty
        {
            #expect(page.count <= Int(limit))
            pages += page
        }
        #expect(pages == whole && whole.count == 20)
    }

    // MARK: Mentions in the first message

    @Test(arguments: [FeatureVersion.third, .fourth])
    func `a mention in the first message follows from version 4`(rules: FeatureVersion) throws {
        var rig = Rig.withRooms(rules: rules)
        let root = rig.post("look", by: ada, naming: [grace, linus])
        #expect(try Self.list(rig, of: grace).threads.isEmpty)
        #expect(try rig.restored() == rig.machine)
        rig.post("more", by: ada, thread: root)
        #expect(try Self.begun(rig, by: grace) == (rules == .fourth ? [root] : []))
        #expect(rig.machine.channels[general]?.content.follow(user(linus), of: root.seq) == nil)
    }

    @Test func `an edit's mention follows from then on, and a broadcast does not`() throws {
        var rig = Rig.withRooms()
        let root = rig.post("look", by: ada)
        _ = rig.edit(root, "look, all", by: ada, broadcast: .here([user(grace)]))
        rig.post("early", by: ada, thread: root)
        #expect(try Self.list(rig, of: grace).threads.isEmpty)
        _ = rig.edit(root, "look, you", by: ada, naming: [grace])
        rig.post("late", by: ada, thread: root)
        #expect(try Self.list(rig, of: grace).threads.map(\.state.unread) == [1])
    }

    @Test(arguments: [true, false])
    func `a choice outlasts a mention`(isFollowing: Bool) throws {
        var rig = Rig.withRooms()
        let root = rig.post("look", by: ada, naming: [grace])
        rig.apply(FollowThread(root, isFollowing: isFollowing, by: actor(grace)))
        _ = rig.edit(root, "look again", by: ada, naming: [grace])
        #expect(try Self.list(rig, of: grace).threads.count == (isFollowing ? 1 : 0))
        rig.post("more", by: ada, thread: root)
        #expect(try Self.begun(rig, by: grace) == (isFollowing ? [root] : []))
    }

    @Test func `at the limit a mention pushes out the oldest thread, not the mention before`() throws {
        var rig = Rig.withRooms()
        let old = rig.post("old", by: ada)
        rig.post("reply", by: grace, thread: old)
        rig.pass(milliseconds: 10)
        let roots = (0..<ShardMachine.followedMax).map { rig.post("\($0)", by: ada, naming: [grace]).seq }
        #expect(rig.machine.channels[general]?.content.roots(followedBy: user(grace)) == roots)
    }

    // MARK: A log without replies

    /// Of 300 events every third or so is a reply, some are none of a message.
    private static func log(seed: UInt64, floor: UInt64) -> (index: MessageIndex, main: [UInt64]) {
        var index = MessageIndex(floor: floor)
        var (main, state): ([UInt64], UInt64) = ([], seed)
        for seq in (floor + 1)...(floor + 300) {
            state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
            let at = Timestamp(milliseconds: Int64(seq) * 1_000)
            switch (state >> 33) % 6 {
            case 0: index.append(.init(author: nil, at: at, root: nil))
            case 1, 2:
                let root = main.last
                index.append(.init(author: user(ada), at: at, root: root))
                if root == nil { main.append(seq) }
            default:
                index.append(.init(author: user(grace), at: at, root: nil))
                main.append(seq)
            }
        }
        return (index, main)
    }

    @Test(arguments: [(1, 0), (2, 0), (3, 700), (4, 255), (5, 256)] as [(UInt64, UInt64)])
    func `pages without replies are cuts of what is no reply`(seed: UInt64, floor: UInt64) {
        let (index, main) = Self.log(seed: seed, floor: floor)
        for limit in [1, 2, 5, 50, 400] {
            #expect(index.mainLog(.newest, limit: limit) == Array(main.suffix(limit)))
            for seq in stride(from: floor, through: floor + 302, by: 7) {
                let (older, newer) = (main.filter { $0 < seq }, main.filter { $0 >= seq })
                #expect(index.mainLog(.before(seq), limit: limit) == Array(older.suffix(limit)))
                #expect(index.mainLog(.after(seq), limit: limit) == Array(main.filter { $0 > seq }.prefix(limit)))
                let around = index.mainLog(.around(seq), limit: limit)
                #expect(around.count == min(limit, main.count) && (around.contains { $0 >= seq } || newer.isEmpty))
                #expect(around == main.filter { (around.first ?? 0)...(around.last ?? 0) ~= $0 })
            }
        }
    }

    @Test(arguments: [-1, 0, 1, 2, 3, 4, 9] as [Int64])
    func `a page stands round a time`(second: Int64) throws {
        var rig = Rig.withRooms()
        let start = rig.now
        var posts: [MessageID] = []
        for number in 0..<4 {
            posts.append(rig.post("\(number)", by: ada))
            rig.pass(milliseconds: 1_000)
            if number == 1 { rig.post("reply", by: ada, thread: posts[0]) }
        }
        // Of one message that is the first at or after the time; behind the end it is the last.
        let query = GetHistoryPage(
            general, viewer: actor(linus), .newest, at: start.advanced(byMilliseconds: second * 1_000),
            hidesReplies: true, limit: 1)
        guard case .needsHistory(.views(_, let seqs, _)) = rig.answer(query) else { throw Refusal.invalid }
        let expected = posts[min(Int(max(second, 0)), 3)]
        #expect(seqs == [expected.seq])
    }
}
