import ChatMachine
import ChatModel
import ClusterModel
import GRDB

/// Events of a channel that were on damaged pages of a shard's last copy.
///
/// A salvaged file has runs with an empty body in their place, so that reading them fails.
package struct HistoryGap: Hashable, Sendable, CustomStringConvertible {
    package let channel: ChannelID
    package private(set) var seqs: ClosedRange<UInt64>
    /// Their authors, threads and times are known. Otherwise the machine cannot decide commands about them as it did before.
    package private(set) var isExact: Bool

    package var description: String {
        "events \(self.seqs.lowerBound) to \(self.seqs.upperBound) of channel \(self.channel)"
    }

    private static let nobody: UserID = UserID(high: 0, low: 0)

    /// An unknown event counts as a message, so that a page of history that needs it fails instead of omitting it.
    static func unknownEvent(at time: Timestamp) -> MessageIndex.Mark {
        MessageIndex.Mark(author: Self.nobody, at: time, root: nil)
    }

    /// For a row with the columns id, count, head and body.
    static func isGap(_ row: Row) throws -> Bool { try ShardProjection.bytes(row, 3).isEmpty }

    /// Writes the runs of lost events from `first` on.
    static func write(_ marks: [MessageIndex.Mark], from first: UInt64, of number: Int64, _ db: Database) throws {
        let insert: Statement = try db.cachedStatement(
            sql: "INSERT INTO run (id, count, head, body) VALUES (?, ?, ?, X'')")
        for start in stride(from: 0, to: marks.count, by: EventRun.countMax) {
            var run = EventRun()
            for (seq, mark) in zip((first + UInt64(start))..., marks[start...].prefix(EventRun.countMax)) {
                run.append(seq, mark, nil, body: UnsafeRawBufferPointer(start: nil, count: 0))
            }
            try insert.execute(arguments: [EventRow.id(number, run.first), run.count, ColumnBytes(run.headBytes)])
        }
    }

    /// Adds a run of lost events, and joins it with the gap that it continues.
    static func add(
        _ marks: [MessageIndex.Mark], from first: UInt64, of channel: ChannelID, to gaps: inout [HistoryGap]
    ) {
        var gap = HistoryGap(
            channel: channel, seqs: first...first + UInt64(marks.count) - 1,
            isExact: !marks.contains { $0.author == Self.nobody })
        if let last = gaps.last, last.channel == channel, last.seqs.upperBound + 1 == first {
            (gap.seqs, gap.isExact) = (last.seqs.lowerBound...gap.seqs.upperBound, gap.isExact && last.isExact)
            gaps.removeLast()
        }
        gaps.append(gap)
    }
}
