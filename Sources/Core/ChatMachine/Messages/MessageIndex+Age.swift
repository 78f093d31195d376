import ClusterModel

// How old events are. Their times rise with their seqs, but for those that a leader has dated ahead: an event is no younger
// than the ones behind it. Differences of up to a day are left as they are.

extension MessageIndex {
    /// An event whose time is more than a day before that of the one before, which a leader had dated ahead.
    struct Setback: Equatable, Sendable {
        let seq: UInt64
        let at: Timestamp
    }

    private static let aheadMilliseconds: Int64 = 24 * 3600 * 1000

    /// Whether an event of `time`, were it the next, would show that those before it were dated ahead.
    func isSetback(_ time: Timestamp) -> Bool {
        self.time(self.head).map { Self.isSetback(time, after: $0) } ?? false
    }

    static func isSetback(_ time: Timestamp, after last: Timestamp) -> Bool {
        time.advanced(byMilliseconds: Self.aheadMilliseconds) < last
    }

    /// When the first event above the floor was written at the latest; nil when there is none.
    var oldestTime: Timestamp? {
        guard let first = self.time(self.floor + 1) else { return nil }
        return self.setbacks.reduce(first) { min($0, $1.at) }
    }

    /// Through where events were written before `time`; the floor when none was.
    func lastSeq(before time: Timestamp) -> UInt64 {
        let place = self.setbacks.lastIndex { $0.at < time }
        let start = place.map { self.setbacks[$0].seq } ?? self.floor + 1
        let next = place.map { $0 + 1 } ?? 0
        let end = next < self.setbacks.count ? self.setbacks[next].seq : self.head + 1
        return self.firstSeq(since: time, in: start..<end) - 1
    }

    /// The first event at or after `time`; that after the head when there is none.
    package func firstSeq(since time: Timestamp) -> UInt64 {
        self.firstSeq(since: time, in: self.floor + 1..<self.head + 1)
    }

    /// The end of the range when there is none in it.
    private func firstSeq(since time: Timestamp, in range: Range<UInt64>) -> UInt64 {
        var low = range.lowerBound
        var high = range.upperBound
        while low < high {
            let middle = low + (high - low) / 2
            if self.isEvent(middle, before: time) { low = middle + 1 } else { high = middle }
        }
        return low
    }

    /// Needs the event's page only if `time` is within it.
    private func isEvent(_ seq: UInt64, before time: Timestamp) -> Bool {
        if let times = self.blocks[self.position(seq).block].outline?.events.times {
            if times.upperBound < time { return true }
            if times.lowerBound >= time { return false }
        }
        return self.time(seq).map { $0 < time } ?? false
    }
}
