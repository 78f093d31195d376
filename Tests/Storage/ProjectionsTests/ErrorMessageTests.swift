import GRDB
import Testing

@testable import Projections

@Suite struct ErrorMessageTests {
    private func describe(_ code: ResultCode, message: String) -> String {
        ProjectionError(DatabaseError(resultCode: code, message: message), path: "x").description
    }

    @Test(arguments: ["not an error", "another row available", "no more rows available"])
    func `a failure is never described as a success`(_ message: String) {
        #expect(self.describe(.SQLITE_CORRUPT, message: message) == "x is corrupt: database disk image is malformed")
        #expect(self.describe(.SQLITE_IOERR_FSYNC, message: message) == "x: SQLite error 10: disk I/O error")
    }

    @Test func `a message that explains the failure stays`() {
        #expect(self.describe(.SQLITE_CORRUPT, message: "page 7 is damaged") == "x is corrupt: page 7 is damaged")
    }
}
