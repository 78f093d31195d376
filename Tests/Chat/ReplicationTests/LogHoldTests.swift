import ClusterModel
import Testing

@testable import Replication

@Suite struct LogHoldTests {
    /// A thousand durable entries of a kilobyte, of which the usual window keeps a hundred.
    private func retention() -> LogRetention {
        var settings = RetentionSettings()
        settings.keepEntries = 100
        var retention = LogRetention(settings: settings, appliedIndex: .zero, nodeBytes: 0, milliseconds: 0)
        for index in UInt64(1)...1_000 {
            retention.applied(LogIndex(index), bytes: 1_000, nodeBytes: index * 1_000, milliseconds: index)
        }
        retention.beginCheckpoint()
        retention.endCheckpoint(durable: LogIndex(1_000), isComplete: true, milliseconds: 1_000, nodeBytes: 1_000_000)
        return retention
    }

    @Test func `the log is kept after a snapshot, and released when the hold ends`() {
        var retention = self.retention()
        let hold = LogHold(after: LogIndex(200), nodeBytesMax: 1 << 30)
        #expect(retention.release(nodeBytes: 1_000_000, milliseconds: 1_000, hold: hold) == LogIndex(200))
        #expect(retention.release(nodeBytes: 1_000_000, milliseconds: 1_000) == LogIndex(900))
    }

    @Test func `a hold gives way to the disk and to erasure`() {
        var retention = self.retention()
        let hold = LogHold(after: LogIndex(200), nodeBytesMax: 500_000)
        #expect(retention.release(nodeBytes: 1_000_000, milliseconds: 1_000, hold: hold) == LogIndex(500))
        let later = RetentionSettings().keepMilliseconds + 700
        #expect(retention.release(nodeBytes: 1_000_000, milliseconds: later, hold: hold) == LogIndex(700))
    }

    @Test func `a SQLite transaction that hangs makes a replaceable node step back, but not exit`() {
        var watchdog = DiskWatchdog()
        func condition(_ seconds: Int, isReplaceable: Bool = true) -> DiskCondition {
            DiskCondition(
                oldestUnsynced: nil, isFull: false, isReplaceable: isReplaceable, oldestTransaction: .seconds(seconds))
        }
        #expect(watchdog.step(condition(2)) == nil)
        #expect(watchdog.step(condition(6, isReplaceable: false)) == nil)
        #expect(watchdog.step(condition(6)) == .stepBack(.stalled))
        #expect(watchdog.step(condition(60)) == nil)
        #expect(watchdog.step(condition(0)) == .recovered)
    }
}
