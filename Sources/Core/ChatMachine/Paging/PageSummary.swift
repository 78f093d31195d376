import ChatModel
import ClusterModel

/// What a machine must know of a page without loading it. It follows from that page's rows alone.
///
/// It answers what is asked of all history: unread counts, the unread threads, pins, what is read of an inbox, and which pages
/// a search for a thread's replies, an author or a time must load.
package struct PageSummary: Equatable, Sendable {
    struct Author: Equatable, Sendable {
        let user: UserID
        /// Of their last message, deleted or not.
        var lastSeq: UInt64
        /// Live messages that are not only in a thread.
        var mainCount: UInt16
    }

    /// The live replies in this page to a root before it. A seq of 0 means none.
    struct EarlierThread: Equatable, Sendable {
        let root: UInt64
        var last: UInt64 = 0
        var lastAuthor: UserID = .nobody
        /// The last one that `lastAuthor` has not written.
        var lastOfOthers: UInt64 = 0

        mutating func add(_ seq: UInt64, by author: UserID) {
            if author != self.lastAuthor { self.lastOfOthers = self.last }
            (self.last, self.lastAuthor) = (seq, author)
        }

        func lastReply(notBy user: UserID) -> UInt64 { user == self.lastAuthor ? self.lastOfOthers : self.last }
    }

    /// A follow that has unread replies in this page, or whose thread goes on in later ones.
    struct OpenFollow: Equatable, Sendable {
        let user: UserID
        let root: UInt64
        let readSeq: UInt64
        let isUnread: Bool
    }

    /// A thread that the user has stopped following.
    struct LeftThread: Equatable, Sendable {
        let user: UserID
        let root: UInt64
    }

    struct Follower: Equatable, Sendable {
        let user: UserID
        let count: UInt16
    }

    struct Pin: Equatable, Sendable {
        let seq: UInt64
        /// The last event that pinned it.
        let event: UInt64
    }

    struct Broadcast: Equatable, Sendable {
        let seq: UInt64
        let author: UserID
    }

    var outline: PageOutline
    var authors: [Author] = []
    var broadcasts: [Broadcast] = []
    /// Without the first event, which depends on the page before.
    var setbacks: [MessageIndex.Setback] = []
    /// By root.
    var earlierThreads: [EarlierThread] = []
    var pins: [Pin] = []
    var hasThreads: Bool = false
    /// By user.
    var followers: [Follower] = []
    /// When the threads that have a follow were last active.
    var activity: ClosedRange<Timestamp>?
    var openFollows: [OpenFollow] = []
    var leftThreads: [LeftThread] = []
    /// The replies that the channel shows too, ascending.
    var repliesInChannel: [UInt64] = []

    package var seqs: ClosedRange<UInt64> { self.outline.seqs }
    package var newest: Timestamp { self.outline.times.upperBound }
}

extension PageSummary {
    /// - Parameters:
    ///   - marks: one for each seq.
    ///   - content: has this page in memory.
    init(_ seqs: ClosedRange<UInt64>, _ marks: [MessageIndex.Mark], _ content: ChannelContent) {
        self.init(outline: PageOutline(seqs, marks))
        var places: [UserID: Int] = [:]
        var threads: [UInt64: EarlierThread] = [:]
        var liveReplies: [UInt64: UInt32] = [:]
        var previous: Timestamp?
        for (seq, mark) in zip(seqs, marks) {
            if let previous, MessageIndex.isSetback(mark.at, after: previous) {
                self.setbacks.append(MessageIndex.Setback(seq: seq, at: mark.at))
            }
            previous = mark.at
            guard let author = mark.author else { continue }
            let place: Int = places[author] ?? self.authors.count
            if place == self.authors.count {
                places[author] = place
                self.authors.append(Author(user: author, lastSeq: seq, mainCount: 0))
            }
            self.authors[place].lastSeq = seq
            if !mark.isDeleted, !mark.isOnlyInThread(at: seq) { self.authors[place].mainCount += 1 }
            if mark.isBroadcast { self.broadcasts.append(Broadcast(seq: seq, author: author)) }
            guard let root = mark.root(at: seq) else { continue }
            if mark.isAlsoInChannel { self.repliesInChannel.append(seq) }
            var thread: EarlierThread = threads[root] ?? EarlierThread(root: root)
            if !mark.isDeleted {
                thread.add(seq, by: author)
                liveReplies[root, default: 0] += 1
            }
            threads[root] = thread
        }
        self.earlierThreads = threads.values.filter { $0.root < seqs.lowerBound }.sorted { $0.root < $1.root }
        self.addRecords(of: content, marks, threads, liveReplies)
    }

    private mutating func addRecords(
        of content: ChannelContent, _ marks: [MessageIndex.Mark], _ replies: [UInt64: EarlierThread],
        _ liveReplies: [UInt64: UInt32]
    ) {
        var counts: [UserID: UInt16] = [:]
        for (seq, mark) in zip(self.seqs, marks) where mark.author != nil {
            if let event = content.state(of: seq)?.pinEvent { self.pins.append(Pin(seq: seq, event: event)) }
            let thread: ThreadSummary? = content.thread(of: seq)
            if thread != nil { self.hasThreads = true }
            let follows: [ThreadFollow] = content.storedFollows(of: seq)
            guard !follows.isEmpty else { continue }
            let activeAt: Timestamp = thread?.lastReplyAt ?? mark.at
            let known: ClosedRange<Timestamp> = self.activity ?? activeAt...activeAt
            self.activity = min(known.lowerBound, activeAt)...max(known.upperBound, activeAt)
            let goesOn: Bool = (thread?.replyCount ?? 0) > (liveReplies[seq] ?? 0)
            for follow in follows {
                counts[follow.user, default: 0] += 1
                if !follow.isFollowing { self.leftThreads.append(LeftThread(user: follow.user, root: seq)) }
                let isUnread: Bool = (replies[seq]?.lastReply(notBy: follow.user) ?? 0) > follow.readSeq
                guard follow.isFollowing, isUnread || goesOn else { continue }
                self.openFollows.append(
                    OpenFollow(user: follow.user, root: seq, readSeq: follow.readSeq, isUnread: isUnread))
            }
        }
        self.followers = counts.map { Follower(user: $0.key, count: $0.value) }.sorted { $0.user < $1.user }
    }
}
