import ChatMachine
import ChatModel
import ClusterModel
import GRDB

/// Events of a channel that were on damaged pages of a shard's last copy.
///
/// A salvaged file has a run with an empty head in their place, so that reading them fails. Its body is a time.
package struct HistoryGap: Hashable, Sendable, CustomStringConvertible {
    package let channel: ChannelID
    package let seqs: ClosedRange<UInt64>

    package var description: String {
        "events \(self.seqs.lowerBound) to \(self.seqs.upperBound) of channel \(self.channel)"
    }

    /// For a row with the columns id, count and head.
    static func isGap(_ row: Row) throws -> Bool { try ShardProjection.bytes(row, 2).isEmpty }

    static func insert(_ seqs: ClosedRange<UInt64>, of number: Int64, at time: Timestamp, _ db: Database) throws {
        try db.execute(
            sql: "INSERT INTO run (id, count, head, body) VALUES (?, ?, X'', CAST(? AS BLOB))",
            arguments: [EventRow.id(number, seqs.lowerBound), seqs.count, String(time.milliseconds)])
    }

    /// The lost events count as messages of nobody, so that a page of history that needs one fails instead of omitting it.
    static func marks(ofRun id: Int64, count: Int64, _ db: Database) throws -> [MessageIndex.Mark] {
        let time: Int64? = try Int64.fetchOne(
            db, sql: "SELECT CAST(body AS INTEGER) FROM run WHERE id = ?", arguments: [id])
        guard let time, count > 0, db.hasChecksums else { throw WireError.invalid("a run without a head") }
        let mark = MessageIndex.Mark(author: UserID(high: 0, low: 0), at: Timestamp(milliseconds: time), root: nil)
        return Array(repeating: mark, count: Int(count))
    }
}
