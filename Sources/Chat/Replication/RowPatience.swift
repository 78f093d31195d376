/// How long a shard's messages, read markers and drafts wait for their transaction. Times are in milliseconds.
///
/// A transaction writes several pages however few rows it has, and a step of the search index follows it. The rows are
/// durable in the log meanwhile, and a read that needs them has them written at once.
package struct RowPatience: Sendable {
    /// So many rows are worth a transaction.
    package var rowsMin = 256
    package var waitMax: UInt64 = 60_000
    /// After such a pause no more rows are expected.
    package var pauseMax: UInt64 = 10_000

    package init() {}

    /// - Parameters:
    ///   - oldest: when the first of the rows was applied.
    ///   - newest: when the last was.
    func waits(rows: Int, oldest: UInt64, newest: UInt64, now: UInt64) -> Bool {
        rows < self.rowsMin && now < oldest + self.waitMax && now < newest + self.pauseMax
    }
}
