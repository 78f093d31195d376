import ClusterModel
import Testing

@testable import Replication

@Suite struct SlowFileWatchTests {
    private typealias Observation = (at: UInt64, entry: UInt64?, isDelayed: Bool)

    private func verdicts(_ observations: [Observation]) -> [Bool] {
        var watch = SlowFileWatch()
        return observations.map { each in
            watch.observe(waitingEntry: each.entry.map { LogIndex($0) }, isDelayed: each.isDelayed, at: each.at)
            return watch.isSlow
        }
    }

    @Test func `one entry must wait two seconds, not a series of them`() {
        let found: [Bool] = self.verdicts([(0, 7, false), (1_500, 8, false), (3_499, 8, false), (3_500, 8, false)])
        #expect(found == [false, false, false, true])
    }

    @Test func `a file stays slow for ten seconds after its last delay`() {
        let found: [Bool] = self.verdicts([
            (0, nil, true), (5_000, nil, true), (14_999, nil, false), (15_000, nil, false),
        ])
        #expect(found == [true, true, true, false])
    }
}
