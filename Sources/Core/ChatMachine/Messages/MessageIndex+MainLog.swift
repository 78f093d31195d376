import ChatModel
import ClusterModel

// Pages of a channel's messages. Joins and other events lie between them, in a large channel by the thousand.

extension MessageIndex {
    private struct Page {
        /// Ascending.
        var seqs: [UInt64] = []
        /// How many other events lie on the way to them.
        var passed: UInt64 = 0
    }

    /// The messages of a page, without the replies that are only in their threads.
    func mainLog(_ position: HistoryPosition, limit: Int) -> [UInt64] {
        self.page(position, limit: limit, withReplies: false).seqs
    }

    /// When the last message was written that is there and no reply.
    var lastMainTime: Timestamp? {
        guard let block = self.blocks.last(where: { $0.live > $0.liveReplies }) else { return nil }
        if let outline = block.outline { return outline.events.lastMainAt }
        return block.words.lastIndex { $0.isLive && !$0.has(.reply) }.map(block.time)
    }

    /// How to read a page of all messages. One pass over the rows is cheapest, unless most of them are other events.
    func request(of channel: ChannelID, _ position: HistoryPosition, limit: Int, head: UInt64) -> HistoryRequest {
        let page = self.page(position, limit: limit, withReplies: true)
        guard page.passed > 64 + 4 * UInt64(page.seqs.count) else {
            return .messages(channel, position, limit: limit, head: head)
        }
        return .scatteredMessages(channel, seqs: page.seqs, head: head)
    }

    /// The same pages as a projection makes.
    private func page(_ position: HistoryPosition, limit: Int, withReplies: Bool) -> Page {
        switch position {
        case .newest: return self.page(before: .max, limit: limit, withReplies: withReplies)
        case .before(let seq): return self.page(before: seq, limit: limit, withReplies: withReplies)
        case .after(let seq): return self.page(after: seq, limit: limit, withReplies: withReplies)
        case .around(let seq):
            let older = self.page(before: seq, limit: limit, withReplies: withReplies)
            let newer = self.page(after: seq == 0 ? 0 : seq - 1, limit: limit, withReplies: withReplies)
            // Half and half; what one side lacks the other fills.
            let newerCount = min(newer.seqs.count, max(limit - limit / 2, limit - older.seqs.count))
            return Page(
                seqs: Array(older.seqs.suffix(limit - newerCount)) + Array(newer.seqs.prefix(newerCount)),
                passed: older.passed + newer.passed)
        }
    }

    private func page(before seq: UInt64, limit: Int, withReplies: Bool) -> Page {
        var page = Page()
        var reached = max(min(seq, self.head + 1), self.floor + 1)
        while page.seqs.count < limit {
            let found = self.lastMessage(before: reached) { withReplies || !$0.has(.reply) }
            page.passed += reached - (found ?? self.floor) - 1
            guard let found else { break }
            page.seqs.append(found)
            reached = found
        }
        page.seqs.reverse()
        return page
    }

    private func page(after seq: UInt64, limit: Int, withReplies: Bool) -> Page {
        var page = Page()
        var reached = min(max(seq, self.floor), self.head)
        while page.seqs.count < limit {
            let found = self.firstMessage(after: reached) { withReplies || !$0.has(.reply) }
            page.passed += (found ?? self.head + 1) - reached - 1
            guard let found else { break }
            page.seqs.append(found)
            reached = found
        }
        return page
    }
}
