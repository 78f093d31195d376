import BlockingIO
import Foundation
import Testing

final class FileIOTests {
    private let folder = NSTemporaryDirectory() + "roost-file-io-\(UUID())"

    init() throws { try FileManager.default.createDirectory(atPath: self.folder, withIntermediateDirectories: false) }

    deinit { try? FileManager.default.removeItem(atPath: self.folder) }

    @Test func `a directory is made once, in a parent that exists`() throws {
        for _ in 0..<2 { try FileIO.makeDirectory(self.folder + "/a") }
        #expect(try FileIO.names(in: self.folder) == ["a"])
        #expect(throws: SystemError("mkdir", code: ENOENT)) { try FileIO.makeDirectory(self.folder + "/b/c") }
    }

    @Test func `reads and writes use the position or an offset, and a read stops at the end`() throws {
        let file = open(self.folder + "/a", O_RDWR | O_CREAT, 0o600)
        defer { close(file) }
        try FileIO.write([1, 2, 3], to: file)
        try FileIO.write([9], to: file, at: 1)
        try FileIO.write([], to: file)
        try FileIO.write([4], to: file)
        try FileIO.sync(file)
        #expect(try FileIO.read(8, from: file, at: 1) == [9, 3, 4])
        #expect(try FileIO.read(2, from: file, at: 0) == [1, 9])
        #expect(try FileIO.read(8, from: file) == [])
    }

    @Test func `a read continues after short transfers`() throws {
        var ends: [Int32] = [0, 0]
        try #require(pipe(&ends) == 0)
        let (input, output) = (ends[0], ends[1])
        defer { close(input) }
        // More than a pipe holds.
        let bytes = (0..<300_000).map { UInt8($0 % 251) }
        Thread.detachNewThread {
            // A failure shows as missing bytes.
            try? FileIO.write(bytes, to: output)
            close(output)
        }
        #expect(try FileIO.read(bytes.count, from: input) == bytes)
    }

    @Test func `a failure names the call and its cause`() {
        let missing = self.folder + "/missing"
        #expect(throws: SystemError("write", code: EBADF)) { try FileIO.write([1], to: -1) }
        #expect(throws: SystemError("read", code: EBADF)) { try FileIO.read(1, from: -1) }
        #expect(throws: SystemError("fsync", code: EBADF)) { try FileIO.sync(-1) }
        #expect(throws: SystemError("open", code: ENOENT)) { try FileIO.syncDirectory(missing) }
        #expect(throws: SystemError("opendir", code: ENOENT)) { try FileIO.names(in: missing) }
        #expect("\(SystemError("write", code: ENOSPC))" == "write: No space left on device")
    }

    @Test func `a directory lists hidden names, but not itself or its parent`() throws {
        for name in ["a", ".b"] { try Data().write(to: URL(fileURLWithPath: "\(self.folder)/\(name)")) }
        try FileIO.syncDirectory(self.folder)
        #expect(try FileIO.names(in: self.folder).sorted() == [".b", "a"])
    }

    @Test(arguments: [("/a/b", "/a"), ("/a", "/"), ("a/b", "a"), ("a", ".")])
    func `every path has a parent`(path: String, parent: String) { #expect(FileIO.parent(of: path) == parent) }
}
