import ChatMachine
import ChatModel
import ClusterModel
import GRDB

/// Copies what is readable of a damaged file. It is the last resort, when no replica is whole.
///
/// The search index is rebuilt, and damaged history becomes gaps. Damage to records or items fails the salvage: without a
/// row there, a removed member or the old text of an edited message could return.
struct Salvage {
    private let copy: ShardCopy
    private var gaps: [HistoryGap] = []

    /// - Returns: the history that the new file lacks.
    static func run(_ shard: ShardID, from path: String, to copyPath: String) throws(ProjectionError) -> [HistoryGap] {
        do {
            let gaps: [HistoryGap] = try ShardCopy.make(of: path, at: copyPath) { copy in
                var salvage = Salvage(copy: copy)
                try salvage.copyState(of: shard)
                return salvage.gaps
            }
            try FileWork.sync(copyPath)
            return gaps
        } catch {
            throw ProjectionError(error, path: path)
        }
    }

    private mutating func copyState(of shard: ShardID) throws {
        // Only a file with checksums knows where its channels end, and which rows are sound.
        let findsGaps: Bool = self.copy.source.hasChecksums
        try self.copy.copy(ShardCopy.stateTables.filter { $0 != "run" || !findsGaps })
        var machine = ShardMachine(shard: shard)
        try ShardProjection.loadRecords(self.copy.target, into: &machine)
        if findsGaps {
            for row in try Row.fetchAll(self.copy.target, sql: "SELECT number, id, last_seq FROM channel") {
                let channel = try ChannelID(encoded: ShardProjection.bytes(row, 1))
                // Before any run is loaded, a channel's head is the last event that retention has removed.
                guard let floor = machine.head(of: channel), let last = UInt64(exactly: row[2] as Int64), floor < last
                else { continue }
                try self.copyRuns(floor + 1...last, of: channel, number: row[0], now: machine.clock)
            }
        }
        try SearchTodo.noteEverything(self.copy.target)
    }

    private mutating func copyRuns(
        _ seqs: ClosedRange<UInt64>, of channel: ChannelID, number: Int64, now: Timestamp
    ) throws {
        let insert: Statement = try self.copy.target.cachedStatement(
            sql: "INSERT INTO run (id, count, head, body) VALUES (?, ?, ?, ?)")
        var (seq, gapStart): (UInt64, UInt64?) = (seqs.lowerBound, nil)
        var time: Timestamp?
        while seq <= seqs.upperBound {
            guard let run = try self.readableRun(at: seq, number) else {
                gapStart = gapStart ?? seq
                seq += 1
                continue
            }
            let marks: [MessageIndex.Mark] = try EventRun.entries(
                ShardProjection.bytes(run, 2), first: seq, count: run[1]
            ).map(\.mark)
            if let start = gapStart { try self.addGap(start...seq - 1, channel, number, at: time ?? marks[0].at) }
            try insert.execute(arguments: StatementArguments(run.databaseValues))
            (gapStart, time) = (nil, marks.last?.at)
            seq += UInt64(marks.count)
        }
        if let start = gapStart { try self.addGap(start...seqs.upperBound, channel, number, at: time ?? now) }
    }

    /// A lookup by key reads only the pages on its path, so damage next to the row does not hide it.
    private func readableRun(at seq: UInt64, _ number: Int64) throws -> Row? {
        do {
            let select: Statement = try self.copy.source.cachedStatement(
                sql: "SELECT id, count, head, body FROM run WHERE id = ? AND length(head) > 0")
            return try Row.fetchOne(select, arguments: [EventRow.id(number, seq)])
        } catch let error as DatabaseError where error.isDamage {
            return nil
        }
    }

    private mutating func addGap(
        _ seqs: ClosedRange<UInt64>, _ channel: ChannelID, _ number: Int64, at time: Timestamp
    ) throws {
        try HistoryGap.insert(seqs, of: number, at: time, self.copy.target)
        self.gaps.append(HistoryGap(channel: channel, seqs: seqs))
    }
}
