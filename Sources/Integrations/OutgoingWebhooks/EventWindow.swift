/// The events of one channel that an app is being sent at the same time.
struct EventWindow {
    /// The last event that was started or skipped.
    private(set) var last: UInt64 = 0
    /// Ascending.
    private var open: [UInt64] = []

    var isEmpty: Bool { self.open.isEmpty }

    /// All events up to this one have had their first attempt. A new leader continues after it.
    var settled: UInt64 { self.open.first.map { $0 - 1 } ?? self.last }

    mutating func skip(through seq: UInt64) { self.last = max(self.last, seq) }

    mutating func start(_ seq: UInt64) {
        self.last = seq
        self.open.append(seq)
    }

    mutating func finish(_ seq: UInt64) { self.open.removeAll { $0 == seq } }
}
