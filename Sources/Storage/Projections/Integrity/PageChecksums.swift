import CPageChecksums
import GRDB

/// The page checksums of a SQLite file. `CPageChecksums` writes and verifies them.
enum PageChecksums {
    static let pageBytes: Int = Int(PAGE_CHECKSUMS_PAGE_BYTES)

    static func register() {
        let code: CInt = page_checksums_register()
        precondition(code == 0, "SQLite refused the checksum VFS with error \(code)")
    }
}

extension Database {
    var hasChecksums: Bool { page_checksums_are_enabled(UnsafeMutableRawPointer(self.sqliteConnection)) != 0 }

    /// The errno of the first failed sync on this connection, or 0.
    var syncError: CInt { page_checksums_sync_error(UnsafeMutableRawPointer(self.sqliteConnection)) }

    /// Keeps the transaction open after a read error. Only `hasMetReadError` then tells one from a wrong checksum.
    func readAroundErrors() { page_checksums_read_around_errors(UnsafeMutableRawPointer(self.sqliteConnection)) }

    /// Has no effect on a file that already has a page.
    func enableChecksums() throws {
        let code: CInt = page_checksums_enable(UnsafeMutableRawPointer(self.sqliteConnection))
        guard code == 0 else { throw DatabaseError(resultCode: ResultCode(rawValue: code)) }
    }

    /// Reads pages from the main file, even those that SQLite has cached or does not use.
    ///
    /// - Returns: how many were read; fewer than `count` at the end of the file.
    func verifyPages(from first: Int64, count: Int64) throws -> Int64 {
        var sound: CLongLong = CLongLong(count)
        let code: CInt = page_checksums_verify(UnsafeMutableRawPointer(self.sqliteConnection), first, &sound)
        guard code == 0 else {
            throw DatabaseError(resultCode: ResultCode(rawValue: code), message: "page \(first + sound) is damaged")
        }
        return Int64(sound)
    }

    /// Moves all of SQLite's WAL into the main file and empties it. Never waits for a reader.
    ///
    /// - Returns: false if a reader prevented that.
    func emptyWAL() throws -> Bool {
        try self.execute(sql: "PRAGMA busy_timeout = 0")
        let row: Result<Row?, any Error> = Result { try Row.fetchOne(self, sql: "PRAGMA wal_checkpoint(TRUNCATE)") }
        try self.execute(sql: "PRAGMA busy_timeout = \(ShardProjection.busyMilliseconds)")
        return try row.get().map { $0[0] as Int64 == 0 } ?? false
    }
}
