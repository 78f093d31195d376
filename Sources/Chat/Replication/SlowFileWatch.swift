import ClusterModel

/// Decides whether a replica's file counts as slow. Pure; times in milliseconds of the loop's clock.
struct SlowFileWatch {
    /// A read or a committed entry that has waited this long makes the file slow.
    static let waitMillisecondsMax: UInt64 = 2_000
    /// It then stays slow for this long, so that a series of slow reads is reported once.
    static let holdMilliseconds: UInt64 = 10_000

    private var entry: (index: LogIndex, since: UInt64)?
    private var lastDelayAt: UInt64?

    var isSlow: Bool { self.lastDelayAt != nil }

    /// - Parameters:
    ///   - waitingEntry: the committed entry that waits for pages, if there is one.
    ///   - isDelayed: whether reads or writes of the file are overdue.
    mutating func observe(waitingEntry: LogIndex?, isDelayed: Bool, at now: UInt64) {
        if waitingEntry != self.entry?.index { self.entry = waitingEntry.map { (index: $0, since: now) } }
        let waited: UInt64 = now - (self.entry?.since ?? now)
        if isDelayed || waited >= Self.waitMillisecondsMax {
            self.lastDelayAt = now
        } else if let last = self.lastDelayAt, now - last >= Self.holdMilliseconds {
            self.lastDelayAt = nil
        }
    }
}
