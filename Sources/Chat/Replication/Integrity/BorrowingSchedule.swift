import ClusterModel

/// When a damaged replica borrows rows again. Pure. Times are milliseconds of the loop's clock.
struct BorrowingSchedule: Sendable {
    /// Each attempt copies the whole file, so the pauses double up to this.
    private static let pauseMillisecondsMax: UInt64 = 3_600_000

    private var asked: Set<ReplicaID> = []
    private var dueAt: UInt64 = 0
    private var pause: UInt64 = 10_000
    /// The lenders that are known to have nothing that the replica could use.
    private var useless: Set<ReplicaID> = []
    private var readErrorsSince: UInt64?

    /// An attempt that fails for a reason that may pass proves nothing about its lenders.
    func mayGetRows(from lenders: Set<ReplicaID>) -> Bool { !lenders.isSubset(of: self.useless) }

    mutating func foundUseless(_ lenders: Set<ReplicaID>) {
        self.useless = lenders
        self.readErrorsSince = nil
    }

    mutating func metReadError(at now: UInt64) { self.readErrorsSince = self.readErrorsSince ?? now }

    func hasLastingReadErrors(at now: UInt64) -> Bool {
        guard let since = self.readErrorsSince else { return false }
        return now - since >= RepairSchedule.readErrorMillisecondsMin
    }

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
