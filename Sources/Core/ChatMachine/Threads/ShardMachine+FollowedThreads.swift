import ChatModel
import ClusterModel

// The threads that a user follows, for the list of threads and its badge. Leaving a channel ends the follows there.
// Threads whose first message retention has taken are not among them.

extension ShardMachine {
    /// A list loads this many pages at a time, because the first of them usually fill it.
    private static let threadPagesMax: Int = 8

    /// By channel, and then by root. It costs nothing for the threads that have been read.
    func unreadThreads(in channels: [ChannelID], by viewer: Principal, limit: Int) -> [MessageID] {
        var found: [MessageID] = []
        for index in self.places(of: channels, joinedBy: viewer) where found.count < limit {
            let channel: ChannelID = self.channels.values[index].record.id
            let roots = self.unreadRoots(in: index, of: viewer.user).prefix(limit - found.count)
            found += roots.map { MessageID(channel: channel, seq: $0) }
        }
        return found
    }

    /// Newest activity first, and how many have unread replies in all.
    func followedThreads(
        in channels: [ChannelID], by viewer: Principal, isUnreadOnly: Bool, before: ThreadPlace?, limit: Int
    ) -> (threads: [FollowedThread], unread: UInt32) {
        var loaded: [(place: ThreadPlace, root: FoundMessage)] = []
        var onDisk: [(activity: ClosedRange<Timestamp>, page: PageRange)] = []
        var unreadCount: Int = 0
        for index in self.places(of: channels, joinedBy: viewer) {
            let entry: ChannelEntry = self.channels.values[index]
            let unread: [UInt64] = self.unreadRoots(in: index, of: viewer.user)
            unreadCount += unread.count
            for root in entry.content.loadedRoots(followedBy: viewer.user)
            where !isUnreadOnly || unread.place(of: root, by: \.self).isPresent {
                guard let thread = self.followedThread(root, in: index, by: viewer.user) else { continue }
                if before.map({ thread.place < $0 }) ?? true { loaded.append(thread) }
            }
            for page in entry.content.pagesOnDisk(followedBy: viewer.user) {
                let next: Int = unread.place(of: page.seqs.lowerBound, by: \.self).index
                guard !isUnreadOnly || (next < unread.count && page.seqs.contains(unread[next])),
                    before.map({ page.activity.lowerBound <= $0.activeAt }) ?? true
                else { continue }
                onDisk.append((page.activity, entry.index.layout.page(page.seqs)))
            }
        }
        let shown = loaded.sorted { $0.place > $1.place }.prefix(limit)
        // A page on disk matters if one of its threads could come before the last that is shown.
        if shown.count == limit, let last = shown.last {
            onDisk.removeAll { $0.activity.upperBound < last.place.activeAt }
        }
        onDisk.sort { $0.activity.upperBound > $1.activity.upperBound }
        for rival in onDisk.prefix(Self.threadPagesMax) { PageFaults.record(rival.page) }
        let threads: [FollowedThread] = shown.map {
            FollowedThread(
                root: $0.root.id, activeAt: $0.place.activeAt, state: self.threadState(of: $0.root, for: viewer.user))
        }
        return (threads, UInt32(clamping: unreadCount))
    }

    private func places(of channels: [ChannelID], joinedBy viewer: Principal) -> [ChannelPlace] {
        channels.compactMap { self.channels.index(forKey: $0) }
            .filter { self.channels.values[$0].member(viewer.user) != nil }
    }

    private func unreadRoots(in index: ChannelPlace, of user: UserID) -> [UInt64] {
        let roots: [UInt64] = self.channels.values[index].content.unreadRoots(of: user)
        guard let first = roots.first, case let firstThread = self.firstThread(in: index), first < firstThread else {
            return roots
        }
        // In the first version, a reply of one's own counted as having read those before it.
        let channel: ChannelID = self.channels.values[index].record.id
        return roots.filter { seq in
            guard seq < firstThread else { return true }
            guard let root = self.find(MessageID(channel: channel, seq: seq)) else { return false }
            return self.threadState(of: root, for: user).unread > 0
        }
    }

    private func followedThread(
        _ seq: UInt64, in index: ChannelPlace, by viewer: UserID
    ) -> (place: ThreadPlace, root: FoundMessage)? {
        let entry = self.channels.values[index]
        guard let follow = entry.content.follow(viewer, of: seq), follow.isFollowing,
            !self.awaitsFirstReply(follow, of: seq, in: index), let mark = entry.index[seq], let author = mark.author
        else { return nil }
        let root = MessageID(channel: entry.record.id, seq: seq)
        return (
            ThreadPlace(activeAt: entry.content.thread(of: seq)?.lastReplyAt ?? mark.at, root: root),
            FoundMessage(id: root, index: index, mark: mark, author: author)
        )
    }
}

extension ChannelEntry {
    /// Sets whether a follow has unread replies. Walks back from the newest reply to the marker, at most.
    mutating func updateUnread(_ follow: ThreadFollow, of root: UInt64) {
        let isUnread: Bool =
            follow.isFollowing && self.index.hasReply(to: root, after: follow.readSeq, notBy: follow.user)
        self.content.setUnread(isUnread, root, for: follow.user)
    }

    /// The channel's last event is a reply to `root`.
    mutating func replyAdded(to root: UInt64, by author: UserID) {
        for follow in self.content.storedFollows(of: root)
        where follow.isFollowing && follow.user != author && follow.readSeq < self.index.head {
            self.content.setUnread(true, root, for: follow.user)
        }
    }

    mutating func replyDeleted(from root: UInt64) {
        for follow in self.content.storedFollows(of: root) where self.content.isUnread(root, for: follow.user) {
            self.updateUnread(follow, of: root)
        }
    }
}
