import GRDB
import GRDBSQLite

// Only a wrong checksum proves that a file is damaged. After `readAroundErrors`, and in an integrity check, a failed read
// looks the same.

extension Database {
    /// Whether the system has ever failed a call of this connection on the file or its WAL.
    var hasMetReadError: Bool {
        var (ofFile, ofWAL): (CInt, CInt) = (0, 0)
        _ = sqlite3_file_control(self.sqliteConnection, "main", SQLITE_FCNTL_LAST_ERRNO, &ofFile)
        var wal: UnsafeMutablePointer<sqlite3_file>?
        _ = sqlite3_file_control(self.sqliteConnection, "main", SQLITE_FCNTL_JOURNAL_POINTER, &wal)
        if let control = wal?.pointee.pMethods?.pointee.xFileControl {
            _ = control(wal, SQLITE_FCNTL_LAST_ERRNO, &ofWAL)
        }
        return ofFile != 0 || ofWAL != 0
    }

    /// For a connection that was opened for one job: a failure of `body` after a read error counts as that error.
    func blamingReadErrors<Value>(_ body: () throws -> Value) throws -> Value {
        do {
            return try body()
        } catch {
            guard self.hasMetReadError else { throw error }
            throw DatabaseError(resultCode: .SQLITE_IOERR_READ)
        }
    }
}
