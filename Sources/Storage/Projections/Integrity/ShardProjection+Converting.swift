import ChatModel
import ClusterModel
import Failpoints
import GRDB
import Synchronization

/// The batches that were written to a file since its conversion began.
struct ConversionBacklog: Sendable {
    struct Batch: Sendable {
        let rows: QueuedRows
        let appliedIndex: LogIndex
        let stateHash: UInt64
    }

    private(set) var batches: [Batch] = []
    private var bytes: Int = 0
    private static let bytesMax: Int = 512 << 20

    var hasOverflowed: Bool { self.bytes > Self.bytesMax }

    mutating func append(_ batch: Batch) {
        self.bytes += batch.rows.bodyBytes + 200 * batch.rows.count
        if self.hasOverflowed { self.batches = [] } else { self.batches.append(batch) }
    }
}

extension ShardProjection {
    /// Rewrites a file of an earlier release with page checksums. Reads and writes go on, apart from a short pause at the
    /// end. After a failure or a crash the old file stays in use.
    package func addChecksums() throws(ProjectionError) {
        guard !self.hasChecksums else { return }
        let copyPath: String = self.path + ".converting"
        do {
            try self.requireInPlace()
            try FileWork.requireRoom(forCopyOf: self.path)
            _ = self.takeBacklog()
            defer { self.state.withLock { $0.backlog = nil } }
            try self.copyWithChecksums(to: copyPath)
            try self.applyBacklog(to: copyPath)
            Failpoints.hit(.projectionConvertBefore)
            try self.replaceFile(with: copyPath) { try self.applyBacklog(to: copyPath) }
            Failpoints.hit(.projectionConvertAfter)
        } catch {
            try FileWork.removeDatabase(copyPath)
            throw ProjectionError(error, path: self.path)
        }
    }

    private func copyWithChecksums(to path: String) throws {
        try ShardCopy.make(of: self.path, at: path, addingChecksums: true) { copy in
            try copy.copy(ShardCopy.stateTables + ["search_todo"] + LegacyIndex.tables)
            try copy.target.execute(
                sql: """
                    UPDATE channel SET last_seq = coalesce((
                        SELECT (id & 0xFFFFFFFF) + count - 1 FROM run
                        WHERE run.rowid BETWEEN number << 32 AND (number << 32) + 0xFFFFFFFF ORDER BY run.rowid DESC LIMIT 1
                    ), 0)
                    """)
        }
    }

    /// Starts a new backlog and returns the previous one.
    private func takeBacklog() -> ConversionBacklog? {
        self.state.withLock { state in
            defer { state.backlog = ConversionBacklog() }
            return state.backlog
        }
    }

    /// Leaves the copy synced and closed.
    private func applyBacklog(to path: String) throws {
        guard let backlog = self.takeBacklog(), !backlog.hasOverflowed else {
            throw ProjectionError.storage(path: path, detail: "too much was written during the conversion")
        }
        let copy = try DatabaseQueue(path: path, configuration: Self.configuration(isReader: false, checksums: true))
        try copy.write { db in
            let copied: LogIndex = try Self.readMark(db, path).1
            var batch = RowBatch(channelNumbers: try Self.readChannelNumbers(db))
            for next in backlog.batches where next.appliedIndex > copied {
                try batch.write(next.rows, to: db)
                try Self.writeMark(next.appliedIndex, next.stateHash, db)
            }
        }
        guard try copy.writeWithoutTransaction({ try $0.emptyWAL() }) else {
            throw ProjectionError.storage(path: path, detail: "another program has the file open")
        }
        try copy.close()
        try FileWork.sync(path)
    }
}
