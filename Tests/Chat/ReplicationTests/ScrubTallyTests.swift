import ChatMachine
import ClusterModel
import Testing

@testable import Replication

@Suite struct ScrubTallyTests {
    private static let nodes = (1...4).map { NodeID(high: 0, low: UInt64($0)) }
    private static let (one, two, three) = (ScrubReport.digest([1]), ScrubReport.digest([2]), ScrubReport.digest([3]))

    /// The fourth report is a learner's.
    private func tally(_ reports: [ScrubReport?], voters: Int = 3) -> ScrubTally {
        ScrubTally(
            voters: Array(Self.nodes.prefix(voters)),
            reports: Dictionary(uniqueKeysWithValues: zip(Self.nodes, reports)).compactMapValues { $0 })
    }

    @Test func `ok needs every voter`() {
        #expect(self.tally([Self.one, Self.one, Self.one, nil]).verdict == .agree)
        #expect(self.tally([Self.one], voters: 1).verdict == .agree)
        for third in [nil, ScrubReport.busy, .running] {
            #expect(self.tally([Self.one, Self.one, third]).verdict == nil)
        }
        #expect(self.tally([Self.one, Self.one, .idle]).verdict == .begin)
    }

    @Test func `only a majority of voters has a replica rebuilt`() {
        #expect(self.tally([Self.two, Self.one, Self.one]).verdict == .repair(outliers: [Self.nodes[0]]))
        #expect(self.tally([Self.one, Self.one, nil, Self.two]).verdict == .repair(outliers: [Self.nodes[3]]))
        #expect(self.tally([Self.one, Self.two, nil, Self.one]).verdict == nil)
        #expect(self.tally([Self.one, Self.two, Self.three, Self.one]).verdict == .conflict)
        #expect(self.tally([Self.one, Self.two], voters: 2).verdict == .conflict)
        #expect(self.tally([.damaged], voters: 1).verdict == .conflict)
    }

    @Test func `a damaged replica beside an intact one is no conflict`() {
        #expect(self.tally([Self.one, Self.one, .damaged]).verdict == nil)
        #expect(self.tally([Self.one, .damaged, .damaged]).verdict == nil)
        #expect(self.tally([.damaged, .damaged, .damaged]).verdict == .conflict)
    }

    @Test func `a repair is checked by another scrub`() {
        #expect(self.tally([Self.one, .repaired, Self.one]).verdict == .repair(outliers: []))
    }

    @Test func `a scrub begins with a majority, but not during a repair`() {
        #expect(self.tally([.idle, .idle, nil]).mayBegin)
        #expect(!self.tally([.idle, nil, nil, .idle]).mayBegin)
        #expect(!self.tally([.idle, .idle, .busy]).mayBegin)
    }

    @Test(arguments: [ScrubReport.idle, .busy, .running, .digest([1, 2]), .repaired, .damaged])
    func `a report survives the wire`(report: ScrubReport) throws {
        let body = HostMessage.Body.scrubReport(at: LogIndex(7), report)
        #expect(try HostMessage.Body(encoded: body.encoded) == body)
    }
}
