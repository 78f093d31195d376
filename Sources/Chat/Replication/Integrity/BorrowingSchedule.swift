import ClusterModel

/// When a damaged replica borrows rows again. Pure. Times are milliseconds of the loop's clock.
struct BorrowingSchedule: Sendable {
    /// Each attempt copies the whole file, so the pauses double up to this.
    private static let pauseMillisecondsMax: UInt64 = 3_600_000

    private var asked: Set<ReplicaID> = []
    private var dueAt: UInt64 = 0
    private var pause: UInt64 = 10_000

    /// A lender that the last attempt lacked ends the pause.
    func isDue(at now: UInt64, lenders: Set<ReplicaID>) -> Bool {
        !lenders.isEmpty && (now >= self.dueAt || !lenders.isSubset(of: self.asked))
    }

    mutating func ended(at now: UInt64, lenders: Set<ReplicaID>) {
        self.asked = lenders
        self.dueAt = now + self.pause
        self.pause = min(2 * self.pause, Self.pauseMillisecondsMax)
    }
}
