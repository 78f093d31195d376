/// When one shard's repair tries the archive, and how long later sources wait for it. Pure.
///
/// Times are milliseconds of the loop's clock.
struct ArchiveSchedule: Sendable {
    /// A whole peer is the quicker source, but a voter that is down may never return.
    static let peerMilliseconds: UInt64 = 60_000
    /// After this long a salvage may bring back the rest of the shard, while the rebuild goes on.
    static let patienceMilliseconds: UInt64 = 15_000

    private(set) var dueAt: UInt64
    /// Of the last attempt. An unusable archive stays so until an attempt succeeds, so that the advice does not flap.
    private(set) var failure: RebuildFailure?
    private var askedAt: UInt64?
    private var failingSince: UInt64?

    init(at now: UInt64) { self.dueAt = now + Self.peerMilliseconds }

    var mayHelp: Bool { self.failure?.isUnusable != true }

    /// The earlier sources are of no use.
    ///
    /// - Returns: whether the later ones should wait.
    mutating func ask(at now: UInt64) -> Bool {
        if self.askedAt == nil, self.failure == nil { self.dueAt = min(self.dueAt, now) }
        let askedAt: UInt64 = self.askedAt ?? now
        self.askedAt = askedAt
        return self.failure == nil && now - askedAt < Self.patienceMilliseconds
    }

    /// An attempt is abandoned after this much silence. The limit grows, so that even a very slow archive gets through.
    func silenceMax(ofAttemptAt start: UInt64) -> UInt64 { max(120_000, start - (self.failingSince ?? start)) }

    mutating func fail(_ failure: RebuildFailure, ofAttemptAt start: UInt64, at now: UInt64) {
        let since: UInt64 = self.failingSince ?? start
        self.failingSince = since
        if failure.isUnusable || self.mayHelp { self.failure = failure }
        // Somebody may put objects back, but finding out may cost a whole download.
        let pause: UInt64 =
            failure.isUnusable ? max(60_000, 100 * (now - start)) : min(max((now - since) / 4, 1_000), 60_000)
        self.dueAt = now + pause
    }
}
