import ClusterModel
import DequeModule

/// Work that runs one piece at a time and in order, beside that of other strands.
package enum WorkStrand: Hashable, Sendable {
    /// Uses this shard's file.
    case file(ShardID)
    /// Reads this shard's entries from the log.
    case log(ShardID)
    /// Looks up the names of all shards' files.
    case folder
}

/// Decides which work of a pool runs next, so that one slow file delays only its own strand. Pure.
///
/// Strands take turns, and each occupies at most one thread. Work without a strand runs alone, after all that was added
/// before it.
struct WorkQueue<Work: Sendable>: Sendable {
    typealias Instant = ContinuousClock.Instant

    private struct Backlog: Sendable {
        /// The first may be running. Each has what `ranFor` was when it was added.
        var pieces: Deque<(work: Work, addedAt: Duration)> = []
        /// The time that the strand's slow pieces took. Many quick ones say nothing about its file.
        var ranFor: Duration = .zero
    }

    private let limits: WorkLimits
    /// Only of strands that have work. The key nil is for work without a strand.
    private var backlogs: [WorkStrand?: Backlog] = [:]
    private var runningSince: [WorkStrand?: Instant] = [:]
    /// Strands that wait for a thread.
    private var ready: Deque<WorkStrand?> = []
    /// Begins with work that must run alone, or that waits for such work to end.
    private var held: Deque<(strand: WorkStrand?, work: Work)> = []
    /// A moving average of the time that a piece takes.
    private var usualTime: Duration = .zero

    init(_ limits: WorkLimits) { self.limits = limits }

    var isEmpty: Bool { self.backlogs.isEmpty }

    mutating func add(_ work: Work, to strand: WorkStrand?, at now: Instant) {
        self.held.append((strand, work))
        self.admit(at: now)
    }

    /// Nil if nothing may begin now. Call `end` when the work is done.
    mutating func begin(at now: Instant) -> (strand: WorkStrand?, work: Work)? {
        guard !self.ready.isEmpty, self.runningSince.count < self.limits.threads + self.limits.spareThreads,
            self.runningSince.values.count(where: { now - $0 < self.limits.stuckAfter }) < self.limits.threads
        else { return nil }
        let strand: WorkStrand? = self.ready.removeFirst()
        guard let piece = self.backlogs[strand]?.pieces.first else { preconditionFailure("a ready strand has no work") }
        self.runningSince[strand] = now
        return (strand, piece.work)
    }

    mutating func end(_ strand: WorkStrand?, at now: Instant) {
        guard let since = self.runningSince.removeValue(forKey: strand),
            var backlog = self.backlogs.removeValue(forKey: strand)
        else { preconditionFailure("work ends that has not begun") }
        backlog.pieces.removeFirst()
        if now - since >= self.limits.stuckAfter { backlog.ranFor += now - since }
        // The limit keeps one stall from passing for the usual time.
        self.usualTime += (min(now - since, self.limits.stuckAfter) - self.usualTime) / 32
        if !backlog.pieces.isEmpty {
            self.backlogs[strand] = backlog
            self.ready.append(strand)
        }
        self.admit(at: now)
    }

    /// When `begin` may return more although nothing has ended.
    func nextAttempt(after now: Instant) -> Instant? {
        guard !self.ready.isEmpty, self.limits.spareThreads > 0 else { return nil }
        return self.runningSince.values.map { $0 + self.limits.stuckAfter }.filter { $0 > now }.min()
    }

    /// How long a new piece would wait. Each other strand has a turn for every turn of this one.
    func expectedWait(in strand: WorkStrand) -> Duration {
        let own = self.backlogs[strand]?.pieces.count ?? 0
        let ahead = self.backlogs.values.reduce(0) { $0 + min($1.pieces.count, own + 1) }
        return self.usualTime * max(own, ahead / self.limits.threads)
    }

    /// The strands whose oldest work has waited this long for slow pieces of the same strand.
    func strands(delayedBy delay: Duration, at now: Instant) -> [WorkStrand] {
        var found: [WorkStrand] = []
        for (strand, backlog) in self.backlogs {
            guard let strand, let oldest = backlog.pieces.first else { continue }
            if self.runTime(of: strand, at: now) - oldest.addedAt >= delay { found.append(strand) }
        }
        return found
    }

    private func runTime(of strand: WorkStrand?, at now: Instant) -> Duration {
        let finished: Duration = self.backlogs[strand]?.ranFor ?? .zero
        guard let since = self.runningSince[strand] else { return finished }
        return finished + (now - since)
    }

    private mutating func admit(at now: Instant) {
        while let next = self.held.first {
            let isAloneNeeded: Bool = next.strand == nil || self.backlogs[WorkStrand?.none] != nil
            guard self.backlogs.isEmpty || !isAloneNeeded else { return }
            self.held.removeFirst()
            if self.backlogs[next.strand] == nil { self.ready.append(next.strand) }
            let addedAt: Duration = self.runTime(of: next.strand, at: now)
            self.backlogs[next.strand, default: Backlog()].pieces.append((next.work, addedAt))
        }
    }
}

/// How many pieces of a pool's work run at once.
struct WorkLimits: Sendable {
    var threads: Int
    /// Each takes the place of a thread that is stuck. More threads from the start would compete with the loop.
    var spareThreads: Int = 3
    var stuckAfter: Duration = .milliseconds(250)
}
