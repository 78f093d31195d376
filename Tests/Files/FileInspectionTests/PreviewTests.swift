import CPictures
import ChatModel
import ChatService
import ClusterModel
import Glibc
import Testing

@testable import FileInspection

struct PreviewTests {
    /// A preview made in this process, which must be small enough for a pipe.
    private func preview(
        _ picture: [UInt8], orientation: Int = 1, side: Int = 40
    ) -> (outcome: roost_preview_outcome, kind: FileKind) {
        var ends: [CInt] = [0, 0]
        let code = pipe(&ends)
        #expect(code == 0)
        let outcome = roost_write_preview(picture, picture.count, CInt(orientation), nil, 0, CInt(side), ends[1])
        close(ends[1])
        defer { close(ends[0]) }
        var bytes = [UInt8](repeating: 0, count: 1 << 16)
        let count = read(ends[0], &bytes, bytes.count)
        return (outcome, FileKind.of(firstBytes: Array(bytes.prefix(max(count, 0))), name: ""))
    }

    private func size(_ width: UInt32, _ height: UInt32) -> PictureSize { PictureSize(width: width, height: height) }

    @Test func `pictures fit into a square unless they are very long, and never grow`() {
        for (sides, expected) in [
            ((100, 50), size(40, 20)), ((50, 100), size(20, 40)), ((40, 40), size(40, 40)), ((7, 9), size(7, 9)),
            ((900, 1), size(320, 1)), ((50, 200), size(17, 68)), ((41, 40), size(40, 39)),
        ] {
            let (outcome, kind) = self.preview(Pictures.bmp(width: sides.0, height: sides.1))
            #expect(outcome == ROOST_PREVIEW_MADE)
            #expect(kind == FileKind(contentType: "image/jpeg", picture: expected))
        }
    }

    @Test func `they are turned as the camera was held`() {
        for orientation in 0...9 {
            let (_, kind) = self.preview(Pictures.bmp(width: 100, height: 50), orientation: orientation)
            #expect(kind.picture == (5...8 ~= orientation ? self.size(20, 40) : self.size(40, 20)), "\(orientation)")
        }
    }

    @Test func `what shines through stays so`() {
        #expect(self.preview(Pictures.bmp(width: 9, height: 5, alpha: 128)).kind.contentType == "image/png")
        #expect(self.preview(Pictures.bmp(width: 9, height: 5, alpha: 255)).kind.contentType == "image/jpeg")
    }

    @Test func `too many pixels are refused by the header`() {
        // Newer versions of stb read past the checksum, to the start of the pixel data.
        let rest = [UInt8](repeating: 0, count: 8) + Array("IDAT".utf8)
        let header = Pictures.pngHeader(width: 15_000, height: 14_000) + rest
        #expect(self.preview(header).outcome == ROOST_PREVIEW_TOO_LARGE)
        #expect(self.preview(Pictures.pngHeader(width: 11, height: 10)).outcome == ROOST_PREVIEW_UNREADABLE)
        #expect(self.preview([]).outcome == ROOST_PREVIEW_UNREADABLE)
        #expect(self.preview(Array("not a picture".utf8)).outcome == ROOST_PREVIEW_UNREADABLE)
    }

    // MARK: The process

    private func run(
        _ path: String, _ arguments: [String], time: Duration = .seconds(20), _ input: [UInt8] = Array("hello".utf8)
    ) async throws -> PreviewProcess.Outcome {
        let store = MemoryStore()
        let plan = PreviewProcess.Plan(path: path, arguments: arguments, time: time, outputMax: 2 << 20)
        return try await PreviewMaker.run(plan, store.bytes(try await store.file(input)))
    }

    @Test func `a process hears everything while it speaks`() async throws {
        let input = (0..<1_500_000).map { UInt8(truncatingIfNeeded: $0 / 7) }
        #expect(try await self.run("/bin/cat", [], input) == .made(input))
    }

    @Test func `crashes, errors and silence are outcomes`() async throws {
        #expect(try await self.run("/bin/sh", ["-c", "kill -SEGV $$"]) == .crashed(signal: Int(SIGSEGV)))
        #expect(try await self.run("/bin/sh", ["-c", "exit 3"]) == .ended(status: 3))
        #expect(try await self.run("/bin/true", []) == .ended(status: 0))
        #expect(try await self.run("/nowhere", []) == .notStarted(errno: ENOENT))
        #expect(try await self.run("/bin/cat", ["/dev/zero"]) == .wroteTooMuch)
    }

    /// The children sleep for longer than the test may take.
    @Test(.timeLimit(.minutes(1)))
    func `whoever takes too long is ended`() async throws {
        #expect(try await self.run("/bin/sleep", ["120"], time: .milliseconds(100)) == .tookTooLong)
        // With its output closed.
        let hanging = ["-c", "exec <&- >&-; exec sleep 120"]
        #expect(try await self.run("/bin/sh", hanging, time: .milliseconds(300)) == .tookTooLong)
    }

    @Test func `it has three descriptors and no signal is blocked`() async throws {
        let inherited = open("/dev/null", O_RDONLY)
        defer { close(inherited) }
        let script = "ls /proc/$$/fd; exec grep -E 'SigBlk|SigIgn' /proc/self/status"
        guard case .made(let output) = try await self.run("/bin/sh", ["-c", script]) else {
            Issue.record("no output")
            return
        }
        let lines = String(decoding: output, as: UTF8.self).split(separator: "\n")
        #expect(lines.prefix(3) == ["0", "1", "2"])
        // Signals 32 and 33 are the C library's own, and come as whoever started the tests has left them.
        let masks = lines.dropFirst(3).map { $0.split(separator: "\t").last.flatMap { UInt64($0, radix: 16) } }
        #expect(masks.map { $0.map { $0 & 0x7FFF_FFFF } } == [0, 0])
    }

    @Test func `bytes that can not be read end the process`() async throws {
        let missing = FileChunk(digest: .zero, size: 5)
        let bytes = MemoryStore().bytes([missing])
        await #expect(throws: ServiceError.unavailable(retryAfterSeconds: 1)) {
            _ = try await PreviewMaker.run(.init(path: "/bin/cat", arguments: []), bytes)
        }
    }
}
