import ChatModel
import ChatService
import Glibc
import NIOCore
import NIOPosix
import Testing

@testable import FileInspection

struct VirusScannerTests {
    private func scan(
        _ text: String, at address: ScannerAddress, silence: TimeAmount = .seconds(30)
    ) async throws -> VirusScanner.Outcome {
        let store = MemoryStore()
        let file = store.bytes(try await store.file(Array(text.utf8), chunkLength: 1_000))
        let scanner = VirusScanner(
            address: address, group: MultiThreadedEventLoopGroup.singleton, silenceMax: silence)
        return try await scanner.scan(file)
    }

    private func scan(_ text: String, by behaviour: MockScanner.Behaviour) async throws -> VirusScanner.Outcome {
        try await MockScanner.with(behaviour) { server in
            let address = ScannerAddress.host(server)
            if case .isSilent = behaviour {
                return try await self.scan(text, at: address, silence: .milliseconds(500))
            }
            return try await self.scan(text, at: address)
        }
    }

    private let filler = String(repeating: "harmless ", count: 1_000)

    @Test func `a file is found out by what is in it`() async throws {
        let behaviour = MockScanner.Behaviour.finds("worm", bytesMax: 100_000)
        #expect(try await self.scan(self.filler, by: behaviour) == .clean)
        #expect(try await self.scan(self.filler + "worm", by: behaviour) == .infected(signature: "Test.Found-1"))
        #expect(try await self.scan("", by: behaviour) == .clean)
    }

    @Test func `a socket of the file system will do`() async throws {
        let path = "/tmp/scanner-\(UInt32.random(in: 0 ... .max)).sock"
        defer { unlink(path) }
        try await MockScanner.with(.finds("worm", bytesMax: 100), at: path) { _ in
            let outcome = try await self.scan("a worm", at: .path(path))
            #expect(outcome == .infected(signature: "Test.Found-1"))
        }
    }

    @Test func `a file may be larger than the scanner takes`() async throws {
        #expect(try await self.scan(self.filler, by: .finds("worm", bytesMax: 5_000)) == .tooLarge)
    }

    @Test func `its address is one of the network or of the file system`() {
        #expect(ScannerAddress("10.0.0.7:3310")?.description == "10.0.0.7:3310")
        #expect(ScannerAddress("[::1]:3310")?.description == "[::1]:3310")
        #expect(ScannerAddress("/run/clamav/clamd.ctl") == .path("/run/clamav/clamd.ctl"))
        for text in ["", "clamd", "10.0.0.7", "10.0.0.7:0", "run/clamd.ctl"] { #expect(ScannerAddress(text) == nil) }
    }

    @Test func `a scanner that fails at one file only is at work`() async throws {
        let behaviour = MockScanner.Behaviour.fails("Broken archive ERROR", at: "odd")
        #expect(try await self.scan("harmless", by: behaviour) == .clean)
        await #expect(throws: InspectionFailure.refused("The scanner answered: Broken archive ERROR")) {
            _ = try await self.scan("an odd file", by: behaviour)
        }
    }

    @Test(arguments: ["MaxFileSize", "MaxScanSize", "MaxRecursion"])
    func `a limit alert means too large, not infected`(_ limit: String) async throws {
        let answer = "stream: Heuristics.Limits.Exceeded.\(limit) FOUND"
        #expect(try await self.scan("x", by: .answers(answer)) == .tooLarge)
    }

    @Test(arguments: [
        "", "stream: OK", "OK\0", "HTTP/1.1 200 OK\r\n\r\nstream: OK\0", "HTTP/1.1 413 size limit exceeded\r\n",
    ])
    func `a truncated answer or a proxy's answer is no verdict`(_ answer: String) {
        #expect(throws: InspectionFailure.self) { try VirusScanner.outcome(answer) }
    }

    @Test func `whatever else happens is a failure with a reason`() async throws {
        await #expect(throws: InspectionFailure.scanner("The scanner answered: Can't allocate memory ERROR")) {
            _ = try await self.scan("x", by: .answers("Can't allocate memory ERROR"))
        }
        await #expect(throws: InspectionFailure.self) { _ = try await self.scan("x", by: .hangsUp) }
        await #expect(throws: InspectionFailure.scanner("The scanner timed out.")) {
            _ = try await self.scan("x", by: .isSilent)
        }
        await #expect(throws: InspectionFailure.self) { _ = try await self.scan("x", at: .path("/nowhere")) }
    }
}
