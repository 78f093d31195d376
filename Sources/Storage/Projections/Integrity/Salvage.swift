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
    /// The running machine, which still knows the authors and times of damaged events.
    private let live: ShardMachine?
    private var gaps: [HistoryGap] = []

    /// - Returns: the history that the new file lacks.
    static func run(
        _ shard: ShardID, from path: String, to copyPath: String, live: ShardMachine?
    ) throws(ProjectionError) -> [HistoryGap] {
        do {
            try FileWork.requireRoom(forCopyOf: path)
            let gaps: [HistoryGap] = try ShardCopy.make(of: path, at: copyPath) { copy in
                var salvage = Salvage(copy: copy, live: live)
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
        for (channel, number) in try ShardProjection.readChannelNumbers(self.copy.target).sorted(by: {
            $0.value < $1.value
        }) {
            guard findsGaps else {
                try self.decodeRuns(of: channel, number)
                continue
            }
            let last: UInt64? = try UInt64.fetchOne(
                self.copy.target, sql: "SELECT last_seq FROM channel WHERE number = ?", arguments: [number])
            // Before any run is loaded, a channel's head is the last event that retention has removed.
            guard let floor = machine.head(of: channel), let last, floor < last else { continue }
            try self.copyRuns(floor + 1...last, of: channel, number: number, now: machine.clock)
        }
        try SearchTodo.noteEverything(self.copy.target)
    }

    private func decodeRuns(of channel: ChannelID, _ number: Int64) throws {
        let rows: RowCursor = try Row.fetchCursor(
            self.copy.target, sql: "SELECT id, count, head, body FROM run WHERE id BETWEEN ? AND ?",
            arguments: [EventRow.id(number, 0), EventRow.id(number, .max)])
        while let row = try rows.next() { _ = try ShardProjection.events(row, channel) }
    }

    private mutating func copyRuns(
        _ seqs: ClosedRange<UInt64>, of channel: ChannelID, number: Int64, now: Timestamp
    ) throws {
        let insert: Statement = try self.copy.target.cachedStatement(
            sql: "INSERT INTO run (id, count, head, body) VALUES (?, ?, ?, ?)")
        var (seq, unknown): (UInt64, UInt64) = (seqs.lowerBound, 0)
        var time: Timestamp?
        while seq <= seqs.upperBound {
            guard let (run, marks) = try self.readableRun(at: seq, number) else {
                (seq, unknown) = (seq + 1, unknown + 1)
                continue
            }
            try self.addUnknown(seq - unknown..<seq, channel, number, at: time ?? marks[0].at)
            // Damage from before the checksums may leave a body that cannot be decoded.
            if (try? ShardProjection.events(run, channel)) != nil {
                try insert.execute(arguments: StatementArguments(run.databaseValues))
            } else {
                try self.addGap(marks, from: seq, channel, number)
            }
            (seq, unknown, time) = (seq + UInt64(marks.count), 0, marks.last?.at)
        }
        try self.addUnknown(seq - unknown..<seq, channel, number, at: time ?? now)
    }

    /// A lookup by key reads only the pages on its path, so damage next to the row does not hide it.
    private func readableRun(at seq: UInt64, _ number: Int64) throws -> (Row, [MessageIndex.Mark])? {
        do {
            let select: Statement = try self.copy.source.cachedStatement(
                sql: "SELECT id, count, head, body FROM run WHERE id = ?")
            guard let row = try Row.fetchOne(select, arguments: [EventRow.id(number, seq)]) else { return nil }
            return (row, try EventRun.entries(ShardProjection.bytes(row, 2), first: seq, count: row[1]).map(\.mark))
        } catch let error as DatabaseError where error.isDamage {
            return nil
        } catch is WireError {
            return nil
        }
    }

    private mutating func addUnknown(
        _ seqs: Range<UInt64>, _ channel: ChannelID, _ number: Int64, at time: Timestamp
    ) throws {
        guard !seqs.isEmpty else { return }
        let stored: [UInt64: MessageIndex.Mark] = try self.storedMarks(seqs, channel, number)
        let marks: [MessageIndex.Mark] = seqs.map {
            self.live?.mark(of: MessageID(channel: channel, seq: $0)) ?? stored[$0] ?? HistoryGap.unknownEvent(at: time)
        }
        try self.addGap(marks, from: seqs.lowerBound, channel, number)
    }

    /// The file has the marks of old events twice, so damage to their runs need not lose them.
    private func storedMarks(
        _ seqs: Range<UInt64>, _ channel: ChannelID, _ number: Int64
    ) throws -> [UInt64: MessageIndex.Mark] {
        var found: [UInt64: MessageIndex.Mark] = [:]
        for id in Set(seqs.map { PageID(holding: MessageID(channel: channel, seq: $0), length: StoredPages.length) }) {
            do {
                guard let stored = try StoredPages.marks(of: id, number, self.copy.source) else { continue }
                for (seq, mark) in zip(stored.first..., stored.marks) { found[seq] = mark }
            } catch let error as DatabaseError where error.isDamage {
                continue
            } catch is WireError {
                continue
            }
        }
        return found
    }

    private mutating func addGap(
        _ marks: [MessageIndex.Mark], from first: UInt64, _ channel: ChannelID, _ number: Int64
    ) throws {
        try HistoryGap.write(marks, from: first, of: number, self.copy.target)
        HistoryGap.add(marks, from: first, of: channel, to: &self.gaps)
    }
}
