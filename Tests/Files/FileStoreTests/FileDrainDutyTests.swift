import ClusterModel
import NIOCore
import Testing

@testable import FileStore

struct FileDrainDutyTests {
    private let node = NodeID(high: 1, low: 2)
    private let start = NIODeadline.uptimeNanoseconds(1_000)
    private let duty = FileDrainDuty { _ in true }

    @Test func aDrainWaitsForARecentReportOfAnEmptyDisk() {
        #expect(!self.duty.isEmpty(self.node, at: self.start))
        self.duty.record(hasChunks: false, of: self.node, at: self.start)
        let expiry = self.start + FileDrainDuty.reportLifetime
        #expect(self.duty.isEmpty(self.node, at: expiry))
        #expect(!self.duty.isEmpty(self.node, at: expiry + .milliseconds(1)))
        self.duty.record(hasChunks: true, of: self.node, at: self.start)
        #expect(!self.duty.isEmpty(self.node, at: self.start))
    }

    @Test func reportsDoNotOutliveTheLeadership() {
        self.duty.record(hasChunks: false, of: self.node, at: self.start)
        self.duty.leave(.directory)
        #expect(!self.duty.isEmpty(self.node, at: self.start))
    }
}
