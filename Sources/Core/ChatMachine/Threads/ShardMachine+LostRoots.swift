import ChatModel
import ClusterModel

// Threads whose first message retention has taken. They go on as long as one of their replies is there.

extension ShardMachine {
    /// The place of a root that has gone while replies to it are there: a tombstone of nobody's, as old as the first of them.
    func lostRoot(_ message: MessageID) -> FoundMessage? {
        guard self.rules >= .second, let index = self.channels.index(forKey: message.channel) else { return nil }
        let marks = self.channels.values[index].index
        guard message.seq <= marks.floor, let first = marks.replies(to: message.seq, limit: 1).first,
            let reply = marks[first]
        else { return nil }
        let mark = MessageIndex.Mark(author: .nobody, at: reply.at, root: nil, isDeleted: true)
        return FoundMessage(id: message, index: index, mark: mark, author: .nobody)
    }

    /// What is shown in the place of such a root.
    func lostView(_ root: FoundMessage) -> MessageView {
        var budget: PageBudget = .unlimited
        let stored: ThreadSummary? = self.channels.values[root.index].content.thread(of: root.id.seq)
        let thread: ThreadSummary? = stored ?? self.lostSummary(of: root.id.seq, in: root.index, within: &budget)
        return MessageView(
            id: root.id, author: root.author, createdAt: root.mark.at,
            content: MessageContent(plain: "", clientID: nil, thread: nil), deletedAt: root.mark.at,
            thread: thread)
    }

    /// Who follows it: the records went with the root, so whoever has a reply there and has not left the thread since.
    func lostFollows(of root: UInt64, in index: ChannelPlace) -> [ThreadFollow]? {
        var budget: PageBudget = self.newPageBudget()
        guard let thread = self.lostSummary(of: root, in: index, within: &budget) else { return nil }
        var follows = self.channels.values[index].content.follows(of: root)
        for user in thread.participants {
            let (place, isPresent) = follows.place(of: user, by: \.user)
            if !isPresent { follows.insert(ThreadFollow(user: user, isFollowing: true, readSeq: 0), at: place) }
        }
        return follows
    }

    /// What the replies that are left say of a thread that has lost its root; the record of it went with that.
    /// If the budget is exceeded afterwards, it covers only the newest replies.
    func lostSummary(of root: UInt64, in index: ChannelPlace, within budget: inout PageBudget) -> ThreadSummary? {
        guard self.rules >= .second, root <= self.channels.values[index].index.floor else { return nil }
        let marks = self.channels.values[index].index
        var thread = ThreadSummary(root: root, replyCount: 0, lastReplyAt: nil, participants: [])
        for seq in marks.replies(to: root, newestFirst: true, within: &budget).reversed() {
            guard let mark = marks[seq], !mark.isDeleted, let author = mark.author else { continue }
            thread.replyCount += 1
            thread.lastReplyAt = mark.at
            if thread.participants.count < Self.participantsMax, !thread.participants.contains(author) {
                thread.participants.append(author)
            }
        }
        return thread
    }
}
