import GRDB
import Testing

@testable import Projections

@Suite struct FullDiskErrorTests {
    private func error(_ code: ResultCode, hasRoom: Bool) -> ProjectionError {
        ProjectionError(DatabaseError(resultCode: code), path: "x", hasRoom: { _ in hasRoom })
    }

    @Test(arguments: [ResultCode.SQLITE_IOERR_WRITE, .SQLITE_IOERR_SHMSIZE])
    func `a write that fails where nothing more can be written is a full disk`(_ code: ResultCode) {
        #expect(self.error(code, hasRoom: false) == .diskFull(path: "x"))
        #expect(self.error(code, hasRoom: true) != .diskFull(path: "x"))
    }

    @Test func `other troubles of a disk are troubles however full it is`() {
        for code in [ResultCode.SQLITE_IOERR_READ, .SQLITE_IOERR_FSYNC, .SQLITE_IOERR_SHORT_READ, .SQLITE_CANTOPEN] {
            #expect(self.error(code, hasRoom: false) != .diskFull(path: "x"))
        }
        #expect(self.error(.SQLITE_FULL, hasRoom: true) == .diskFull(path: "x"))
        #expect("\(self.error(.SQLITE_FULL, hasRoom: true))" == "cannot write x: No space left on device")
    }

    @Test func `a file that cannot be created for lack of space is a full disk`() {
        let failure = DatabaseError(resultCode: .SQLITE_CANTOPEN)
        let onFullDisk = ProjectionError(opening: "x", failure, hasRoom: { _ in false })
        let withSpace = ProjectionError(opening: "x", failure, hasRoom: { _ in true })
        #expect(onFullDisk == .diskFull(path: "x"))
        #expect(withSpace != .diskFull(path: "x"))
    }

    @Test func `the probe leaves nothing behind and takes a folder that is gone for no lack of room`() throws {
        let folder = try Folder()
        #expect(FileWork.hasRoom(beside: folder.path + "/shard"))
        #expect(try FileWork.names(in: folder.path).isEmpty)
        #expect(FileWork.hasRoom(beside: folder.path + "/nowhere/shard"))
    }
}
