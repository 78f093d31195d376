import ChatModel
import ClusterModel

/// The times of a page's events, and which of them count as unread.
struct PageOutline: Equatable, Sendable {
    let seqs: ClosedRange<UInt64>
    let firstAt: Timestamp
    let lastAt: Timestamp
    /// Wider than from the first to the last if a leader's clock was set back.
    let times: ClosedRange<Timestamp>
    /// Of the last live message that is not only in a thread.
    var lastMainAt: Timestamp?
    /// All messages from this seq on have one author.
    var lastAuthorFrom: UInt64
    /// A bit for each event: live messages, and those of them that are only in a thread.
    var live: [UInt64]
    var liveReplies: [UInt64]

    static func wordCount(_ seqs: ClosedRange<UInt64>) -> Int { (seqs.count + 63) / 64 }

    func isLive(_ seq: UInt64) -> Bool { self.has(seq, in: self.live) }
    func isLiveReply(_ seq: UInt64) -> Bool { self.has(seq, in: self.liveReplies) }
    func messages(from seq: UInt64) -> UInt32 { self.count(self.live, from: seq) }
    func replies(from seq: UInt64) -> UInt32 { self.count(self.liveReplies, from: seq) }

    private func has(_ seq: UInt64, in bits: [UInt64]) -> Bool {
        guard self.seqs.contains(seq) else { return false }
        let offset: UInt64 = seq - self.seqs.lowerBound
        return bits[Int(offset / 64)] >> (offset % 64) & 1 == 1
    }

    private func count(_ bits: [UInt64], from seq: UInt64) -> UInt32 {
        guard seq <= self.seqs.upperBound else { return 0 }
        let offset: UInt64 = max(seq, self.seqs.lowerBound) - self.seqs.lowerBound
        let word: Int = Int(offset / 64)
        let first: Int = (bits[word] >> (offset % 64)).nonzeroBitCount
        return UInt32(bits[(word + 1)...].reduce(first) { $0 + $1.nonzeroBitCount })
    }
}

extension PageOutline {
    /// - Parameter marks: one for each seq.
    init(_ seqs: ClosedRange<UInt64>, _ marks: [MessageIndex.Mark]) {
        let none: [UInt64] = Array(repeating: 0, count: Self.wordCount(seqs))
        var (oldest, newest): (Timestamp, Timestamp) = (marks[0].at, marks[0].at)
        for mark in marks { (oldest, newest) = (min(oldest, mark.at), max(newest, mark.at)) }
        self.init(
            seqs: seqs, firstAt: marks[0].at, lastAt: marks[marks.count - 1].at, times: oldest...newest,
            lastMainAt: nil, lastAuthorFrom: seqs.lowerBound, live: none, liveReplies: none)
        var previous: (author: UserID, seq: UInt64)?
        for (offset, mark) in marks.enumerated() {
            guard let author = mark.author else { continue }
            let seq: UInt64 = seqs.lowerBound + UInt64(offset)
            if let previous, previous.author != author { self.lastAuthorFrom = previous.seq + 1 }
            previous = (author, seq)
            guard !mark.isDeleted else { continue }
            let bit: UInt64 = 1 << UInt64(offset % 64)
            self.live[offset / 64] |= bit
            if mark.isOnlyInThread(at: seq) { self.liveReplies[offset / 64] |= bit } else { self.lastMainAt = mark.at }
        }
    }
}
