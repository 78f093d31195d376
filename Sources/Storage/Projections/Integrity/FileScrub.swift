import ChatMachine
import ChatModel
import ClusterModel
import Crypto
import GRDB

/// Hashes a replica's state as of one log index and reads the rest of its file, in steps.
package protocol ProjectionScrub: AnyObject, Sendable {
    /// Reads about `bytes` more. Blocks. One caller at a time.
    ///
    /// - Returns: the state's digest, once everything has been read.
    func step(bytes: Int) throws(ProjectionError) -> [UInt8]?
}

/// The digest covers content alone. How events were cut into runs, and how channels are numbered, differs between replicas.
///
/// Steps never overlap, which makes `@unchecked Sendable` true.
final class FileScrub: ProjectionScrub, @unchecked Sendable {
    private enum Position {
        case keyed(table: String, afterKind: Int64, key: DatabaseValue)
        /// The channels that are left, the current one last.
        case runs([(id: ChannelID, number: Int64)], fromSeq: UInt64)
        case pages(from: Int64)
        case done
    }

    private let projection: ShardProjection
    /// Stays in one read transaction until all rows are hashed.
    private let reader: DatabaseQueue
    private var position: Position = .keyed(table: "record", afterKind: -1, key: .null)
    private var hash: SHA256 = SHA256()

    /// The state is the file's at this moment.
    init(_ projection: ShardProjection) throws {
        var configuration: Configuration = ShardProjection.configuration(isReader: true)
        configuration.allowsUnsafeTransactions = true
        self.projection = projection
        self.reader = try DatabaseQueue(path: projection.path, configuration: configuration)
        let (_, index, stateHash) = try self.reader.inDatabase { db in
            try db.beginTransaction(.deferred)
            return try db.blamingReadErrors { try ShardProjection.readMark(db, projection.path) }
        }
        var mark = ByteWriter()
        mark.write(index)
        mark.write(stateHash)
        self.hash.update(data: mark.bytes)
    }

    func step(bytes: Int) throws(ProjectionError) -> [UInt8]? {
        do {
            try self.projection.requireWhole()
            var content = ByteWriter()
            while content.count < bytes, try self.readRows(into: &content, bytesMax: bytes) {}
            self.hash.update(data: content.bytes)
            if content.count < bytes, case .pages(let first) = self.position {
                try self.verifyPages(from: first, count: Int64(max(1, bytes / PageChecksums.pageBytes)))
            }
            guard case .done = self.position else { return nil }
            return Array(self.hash.finalize())
        } catch {
            throw ProjectionError(error, path: self.projection.path)
        }
    }

    /// - Returns: false when no rows are left.
    private func readRows(into content: inout ByteWriter, bytesMax: Int) throws -> Bool {
        switch self.position {
        case .keyed(let table, let kind, let key):
            self.position = try self.reader.inDatabase { db in
                try db.blamingReadErrors { try Self.readKeyed(table, after: (kind, key), into: &content, bytesMax, db) }
            }
        case .runs(let channels, let seq):
            guard let channel = channels.last else {
                try self.reader.inDatabase { try $0.commit() }
                try self.reader.close()
                self.position = .pages(from: 1)
                return false
            }
            let next: UInt64? = try self.reader.inDatabase { db in
                try db.blamingReadErrors {
                    try Self.readRuns(of: channel.id, channel.number, from: seq, into: &content, bytesMax, db)
                }
            }
            self.position = next.map { .runs(channels, fromSeq: $0) } ?? .runs(channels.dropLast(), fromSeq: 0)
        case .pages, .done: return false
        }
        return true
    }

    private static func readKeyed(
        _ table: String, after start: (kind: Int64, key: DatabaseValue), into content: inout ByteWriter,
        _ bytesMax: Int, _ db: Database
    ) throws -> Position {
        let rows: RowCursor = try Row.fetchCursor(
            db, sql: "SELECT kind, key, value FROM \(table) WHERE (kind, key) > (?, ?) ORDER BY kind, key",
            arguments: [start.kind, start.key])
        while let row = try rows.next() {
            let kind: Int64 = try row.decode(atIndex: 0)
            content.write(kind)
            content.write(try ShardProjection.bytes(row, 1))
            content.write(try ShardProjection.bytes(row, 2))
            if content.count >= bytesMax { return .keyed(table: table, afterKind: kind, key: row[1]) }
        }
        content.write(Int64(-1))
        guard table == "item" else { return .keyed(table: "item", afterKind: -1, key: .null) }
        let channels = try ShardProjection.readChannelNumbers(db).sorted { $0.key > $1.key }
        return .runs(channels.map { (id: $0.key, number: $0.value) }, fromSeq: 0)
    }

    /// - Returns: the next event to read, or nil at the channel's end.
    private static func readRuns(
        of channel: ChannelID, _ number: Int64, from seq: UInt64, into content: inout ByteWriter, _ bytesMax: Int,
        _ db: Database
    ) throws -> UInt64? {
        let rows: RowCursor = try Row.fetchCursor(
            db.cachedStatement(sql: "SELECT id, count, head, body FROM run WHERE id BETWEEN ? AND ? ORDER BY id"),
            arguments: [EventRow.id(number, seq), EventRow.id(number, .max)])
        while let row = try rows.next() {
            let (first, count): (UInt64, Int64) = (EventRow.seq(row[0]), try row.decode(atIndex: 1))
            let (head, body): ([UInt8], [UInt8]) = (
                try ShardProjection.bytes(row, 2), try ShardProjection.bytes(row, 3)
            )
            let events: [DurableEvent] = try EventRun.events(
                channel, first: first, count: count, head: head, body: body)
            for (event, entry) in zip(events, try EventRun.entries(head, first: first, count: count)) {
                content.write(event)
                Self.write(entry, into: &content)
            }
            if content.count >= bytesMax { return first + 1 }
        }
        return nil
    }

    /// Without the marks of mentions: erasing a message recomputes them, at a moment that depends on the batch.
    private static func write(_ entry: EventRun.Entry, into content: inout ByteWriter) {
        content.write(entry.mark.author)
        content.writeVariable(entry.mark.root ?? 0)
        content.write(entry.key != nil)
        guard let key = entry.key else { return }
        for word in [key.high, key.low, key.fingerprint] { content.write(word) }
    }

    /// Runs on the writer's connection, so that no checkpoint changes a page while it is read.
    private func verifyPages(from first: Int64, count: Int64) throws {
        guard self.projection.hasChecksums else {
            try self.projection.verify()
            self.position = .done
            return
        }
        let read: Int64? = try self.projection.maintain { db in
            // A checkpoint verifies the pages in SQLite's WAL.
            if first == 1 { _ = try db.emptyWAL() }
            do {
                return try db.verifyPages(from: first, count: count)
            } catch let error as DatabaseError where error.isDamage {
                // The WAL may hold the page's current version. While a reader keeps it there, the step is repeated.
                return try db.emptyWAL() ? try db.verifyPages(from: first, count: count) : nil
            }
        }
        if let read { self.position = read < count ? .done : .pages(from: first + read) }
    }
}

extension ShardProjection {
    /// Fixes the state that the scrub hashes. Call it between two writes.
    package func beginScrub() throws(ProjectionError) -> any ProjectionScrub {
        do {
            try self.requireWhole()
            return try FileScrub(self)
        } catch {
            throw ProjectionError(error, path: self.path)
        }
    }
}
