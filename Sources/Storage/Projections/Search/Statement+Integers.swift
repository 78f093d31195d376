import GRDB
import GRDBSQLite

extension Statement {
    /// Runs one step with integer arguments. GRDB's own calls cost more than such a statement, which runs for each message.
    ///
    /// - Parameter read: gets the integer columns of the row, if there is one.
    func step<Value>(_ arguments: Int64..., read: ((CInt) -> Int64) -> Value) throws -> Value? {
        let statement = self.sqliteStatement
        sqlite3_reset(statement)
        defer { sqlite3_reset(statement) }
        for (number, value) in arguments.enumerated() { sqlite3_bind_int64(statement, CInt(number + 1), value) }
        let code = sqlite3_step(statement)
        guard code != SQLITE_DONE else { return nil }
        guard code == SQLITE_ROW else {
            let message = String(cString: sqlite3_errmsg(sqlite3_db_handle(statement)))
            throw DatabaseError(resultCode: ResultCode(rawValue: code), message: message, sql: self.sql)
        }
        return read { sqlite3_column_int64(statement, $0) }
    }
}
