import ChatModel
import ClusterModel

// A channel as people read it: without the replies, which stand in their threads.

extension MessageIndex {
    /// The last messages before `seq` that are no replies, ascending. O(Δ) through the first of them.
    func mainLog(before seq: UInt64, limit: Int) -> [UInt64] {
        var found: [UInt64] = []
        var next = min(seq, self.head + 1)
        while next > self.floor + 1, found.count < limit {
            next -= 1
            if self.isMessage(next), !self.isReply(next) { found.append(next) }
        }
        return found.reversed()
    }

    /// The first messages after `seq` that are no replies, ascending. O(Δ) through the last of them.
    func mainLog(after seq: UInt64, limit: Int) -> [UInt64] {
        var found: [UInt64] = []
        var next = max(seq, self.floor)
        while next < self.head, found.count < limit {
            next += 1
            if self.isMessage(next), !self.isReply(next) { found.append(next) }
        }
        return found
    }

    /// When the last message was written that is there and no reply. O(Δ) down to it.
    var lastMainTime: Timestamp? {
        var next = self.head
        while next > self.floor {
            if self.isMessage(next), !self.isReply(next), self[next]?.isDeleted == false { return self.time(next) }
            next -= 1
        }
        return nil
    }

    /// The same pages as a projection makes of all messages.
    func mainLog(_ position: HistoryPosition, limit: Int) -> [UInt64] {
        switch position {
        case .newest: return self.mainLog(before: .max, limit: limit)
        case .before(let seq): return self.mainLog(before: seq, limit: limit)
        case .after(let seq): return self.mainLog(after: seq, limit: limit)
        case .around(let seq):
            let older = self.mainLog(before: seq, limit: limit)
            let newer = self.mainLog(after: seq == 0 ? 0 : seq - 1, limit: limit)
            // Half and half; what one side lacks the other fills.
            let newerCount = min(newer.count, max(limit - limit / 2, limit - older.count))
            return Array(older.suffix(limit - newerCount)) + Array(newer.prefix(newerCount))
        }
    }
}
