import ClusterModel
import Testing

@Suite struct RunHistoryTests {
    private static let node = NodeID(high: 1, low: 1)
    private static let peer = NodeID(high: 2, low: 2)
    private let first = RunHistory(node: Self.node, boot: BootCounter(1), nonce: 11)

    @Test func `a history has every mark that it went through`() {
        var history = self.first
        var marks = [history.current]
        for boot in 2...5 as ClosedRange<UInt64> {
            history.advance()
            marks.append(history.current)
            history.begin(boot: BootCounter(boot), nonce: boot)
            marks.append(history.current)
        }
        #expect(!marks.contains(where: history.lacks))
    }

    @Test(arguments: [true, false])
    func `restarts do not hide a rollback`(originalRestarted: Bool) {
        var original = self.first
        if originalRestarted { original.begin(boot: BootCounter(2), nonce: 12) } else { original.advance() }
        var copy = self.first
        #expect(copy.lacks(original.current))
        for boot in 2...10 as ClosedRange<UInt64> {
            copy.begin(boot: BootCounter(boot), nonce: 100 + boot)
            copy.advance()
            #expect(copy.lacks(original.current))
        }
    }

    @Test func `a run of an earlier version is not taken for a rollback`() {
        var history = self.first
        history.begin(boot: BootCounter(4), nonce: 14)
        #expect(!history.lacks(RunMark(boot: BootCounter(3), nonce: 13)))
        #expect(!history.lacks(RunMark(boot: BootCounter(1), nonce: 0)))
    }

    @Test func `a start that crashed before it stored its boot counter is replaced`() {
        var history = self.first
        history.begin(boot: BootCounter(2), nonce: 12)
        history.begin(boot: BootCounter(2), nonce: 13)
        #expect(!history.includes(boot: BootCounter(2), nonce: 12))
        #expect(!history.lacks(RunMark(boot: BootCounter(2), nonce: 13)))
    }

    @Test func `the history is bounded`() {
        var history = self.first
        for boot in 2...UInt64(RunHistory.runsMax + 1) { history.begin(boot: BootCounter(boot), nonce: boot) }
        #expect(!history.includes(boot: BootCounter(1), nonce: 11))
        #expect(history.includes(boot: BootCounter(2), nonce: 2))
    }

    @Test func `a peer's mark only moves forward, and survives encoding`() throws {
        var history = self.first
        let mark = RunMark(boot: BootCounter(3), nonce: 7, progress: 5)
        history.note(mark, of: Self.peer)
        history.note(RunMark(boot: BootCounter(3), nonce: 7, progress: 4), of: Self.peer)
        history.note(RunMark(boot: BootCounter(3), nonce: 8, progress: 9), of: Self.peer)
        history.note(RunMark(boot: BootCounter(2), nonce: 6, progress: 9), of: Self.peer)
        history.addresses = [PeerAddress(host: "a", port: 1)]
        #expect(history.lastMark(of: Self.peer) == mark)
        #expect(try RunHistory(encoded: history.encoded) == history)
    }
}
