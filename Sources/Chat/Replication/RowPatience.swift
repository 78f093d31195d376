/// How long a shard's everyday rows wait for their transaction. Times are in milliseconds.
///
/// A transaction writes several pages however few rows it has, and a step of the search index follows it. The rows are
/// durable in the log meanwhile, and a read that needs them has them written at once.
package struct RowPatience: Sendable {
    /// So many rows are worth a transaction.
    package var rowsMin = 256
    package var waitMax: UInt64 = 60_000
    /// After such a pause no more rows are expected.
    package var pauseMax: UInt64 = 10_000

    /// While processors are short, this many times `rowsMin` rows may wait, for up to `busyWaitMax`.
    private static let busyFactor: Int = 8
    private static let busyWaitMax: UInt64 = 6_000

    package init() {}

    /// - Parameters:
    ///   - oldest: when the first of the rows was applied.
    ///   - newest: when the last was.
    ///   - isBusy: processors are short. A transaction rewrites about four pages for each of its channels, so
    ///     fewer and larger ones cost less.
    func waits(rows: Int, oldest: UInt64, newest: UInt64, now: UInt64, isBusy: Bool = false) -> Bool {
        if isBusy, rows < Self.busyFactor * self.rowsMin, now < oldest + Self.busyWaitMax { return true }
        return rows < self.rowsMin && now < oldest + self.waitMax && now < newest + self.pauseMax
    }
}
