import Foundation
import GRDB
import GRDBSQLite

/// A blob, copied straight from the statement. Going through `Data` takes a third of the time of loading a shard.
struct ColumnBytes: DatabaseValueConvertible, StatementColumnConvertible {
    let bytes: [UInt8]

    init(_ bytes: [UInt8]) { self.bytes = bytes }

    init(sqliteStatement statement: SQLiteStatement, index: CInt) {
        let start = sqlite3_column_blob(statement, index)
        self.bytes = Array(UnsafeRawBufferPointer(start: start, count: Int(sqlite3_column_bytes(statement, index))))
    }

    var databaseValue: DatabaseValue { Data(self.bytes).databaseValue }

    static func fromDatabaseValue(_ value: DatabaseValue) -> ColumnBytes? {
        Data.fromDatabaseValue(value).map { ColumnBytes(Array($0)) }
    }
}
