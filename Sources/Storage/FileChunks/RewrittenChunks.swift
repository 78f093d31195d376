import ClusterModel

/// The chunks that were written over a copy of themselves lately. A second upload of the same content does that, and
/// no file names its chunks until it ends.
struct RewrittenChunks {
    /// Longer than an upload can be in flight.
    static let memory: Duration = .seconds(24 * 3_600)
    static let countMax: Int = 100_000

    /// By the first eight bytes of the hash. A collision only delays a removal.
    private var times: [UInt64: ContinuousClock.Instant] = [:]
    private var overflowedAt: ContinuousClock.Instant?

    mutating func note(_ digest: Digest, at now: ContinuousClock.Instant) {
        if self.times.count >= Self.countMax {
            self.times = self.times.filter { now - $0.value < Self.memory }
            if self.times.count >= Self.countMax / 2 {
                // What is forgotten here may be any chunk, so all count as rewritten for a while.
                self.times = [:]
                self.overflowedAt = now
            }
        }
        self.times[digest.first] = now
    }

    func mayContain(_ digest: Digest, at now: ContinuousClock.Instant) -> Bool {
        [self.times[digest.first], self.overflowedAt].contains { time in time.map { now - $0 < Self.memory } ?? false }
    }
}
