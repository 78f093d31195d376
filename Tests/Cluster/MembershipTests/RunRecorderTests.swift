import ClusterModel
import Foundation
import Logging
import Membership
import Testing

@Suite struct RunRecorderTests {
    @Test func `a peer's restart is stored without waiting for the interval`() async throws {
        let folder = NSTemporaryDirectory() + "roost-runs-\(UInt64.random(in: .min ... .max))"
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(atPath: folder) }
        let file = RunHistoryFile(dataDirectory: folder)
        let history = RunHistory(node: NodeID(high: 1, low: 1), boot: BootCounter(1), nonce: 1)
        let recorder = RunRecorder(history, file: file, interval: .seconds(3_600), logger: Logger(label: "test"))
        let peer = NodeID(high: 2, low: 2)
        for boot in 1...4 as ClosedRange<UInt64> {
            let mark = RunMark(boot: BootCounter(boot), nonce: boot)
            recorder.peerAnnounced(mark, peer)
            for _ in 0..<3_000 {
                if try file.load()?.lastMark(of: peer) == mark { break }
                try await Task.sleep(for: .milliseconds(10))
            }
            let stored = try file.load()?.lastMark(of: peer)
            try #require(stored == mark)
        }
    }
}
