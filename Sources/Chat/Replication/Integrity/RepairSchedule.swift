/// Where a damaged replica may get a sound file, in the order in which they are tried.
///
/// Every source that loses nothing comes before `salvage`.
enum RepairSource: CaseIterable, Sendable {
    /// The damaged file, if it reads whole now.
    case ownFile
    /// A snapshot from another voter.
    case peer
    /// The log, if it still begins with the first entry.
    case log
    /// The node's backup archive, continued by the log.
    case archive
    /// A copy of what is readable, with the missing rows from other damaged replicas. It may keep gaps.
    case peerRows
    /// A copy of what is readable.
    case salvage
}

/// Which source a repair tries next, and when. Pure. Times are milliseconds of the loop's clock.
struct RepairSchedule: Sendable {
    /// A read error counts as damage when it has lasted this long. A network volume fails over sooner.
    static let readErrorMillisecondsMin: UInt64 = 120_000
    private static let pauseMillisecondsMin: UInt64 = 1_000

    private(set) var source: RepairSource = .ownFile
    /// No source could repair the file.
    private(set) var isExhausted: Bool = false
    /// Nil while another attempt would end as the last one did.
    private var dueAt: UInt64? = 0
    /// Since when attempts have failed for a reason that may pass.
    private var failure: (isReadError: Bool, since: UInt64)?

    func isDue(at now: UInt64) -> Bool { self.dueAt.map { $0 <= now } ?? false }

    func hasLastingReadErrors(at now: UInt64) -> Bool {
        guard let failure = self.failure, failure.isReadError else { return false }
        return now - failure.since >= Self.readErrorMillisecondsMin
    }

    /// - Returns: false if that was the last source.
    mutating func advance() -> Bool {
        guard let next = RepairSource.allCases.drop(while: { $0 != self.source }).dropFirst().first else {
            return false
        }
        self.source = next
        return true
    }

    /// Begins again with the first source, after a quarter of the time for which attempts have failed.
    mutating func retry(afterReadError isReadError: Bool, at now: UInt64, pauseMax: UInt64) {
        var since: UInt64 = now
        if let failure = self.failure, failure.isReadError == isReadError { since = failure.since }
        self.failure = (isReadError, since)
        self.source = .ownFile
        self.dueAt = now + min(max((now - since) / 4, Self.pauseMillisecondsMin), pauseMax)
    }

    /// Attempts go on after a read error, because even one that has lasted may end.
    mutating func exhaust(afterReadError isReadError: Bool, at now: UInt64, pauseMax: UInt64) {
        self.isExhausted = true
        guard !isReadError else { return self.retry(afterReadError: true, at: now, pauseMax: pauseMax) }
        (self.source, self.dueAt, self.failure) = (.ownFile, nil, nil)
    }

    /// Something has changed that makes another attempt worth while.
    mutating func reopen() {
        if self.isExhausted { (self.isExhausted, self.dueAt) = (false, 0) }
    }
}
