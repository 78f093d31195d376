import ClusterModel
import Testing

@testable import Replication

@Suite struct BorrowingScheduleTests {
    @Test func `pauses double, and a new lender ends one`() {
        let (one, both): (Set<ReplicaID>, Set<ReplicaID>) = ([ReplicaID(1)], [ReplicaID(1), ReplicaID(2)])
        var schedule: BorrowingSchedule = BorrowingSchedule()
        #expect(schedule.isDue(at: 0, lenders: one) && !schedule.isDue(at: 0, lenders: []))
        schedule.ended(at: 0, lenders: one)
        #expect(!schedule.isDue(at: 9_999, lenders: one) && schedule.isDue(at: 10_000, lenders: one))
        schedule.ended(at: 10_000, lenders: one)
        #expect(!schedule.isDue(at: 29_999, lenders: one) && schedule.isDue(at: 10_000, lenders: both))
    }
}
