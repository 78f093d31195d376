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

    @Test func `a lender may have rows until an attempt proves otherwise`() {
        let (one, both): (Set<ReplicaID>, Set<ReplicaID>) = ([ReplicaID(1)], [ReplicaID(1), ReplicaID(2)])
        var schedule: BorrowingSchedule = BorrowingSchedule()
        schedule.ended(at: 0, lenders: both)
        #expect(schedule.mayGetRows(from: one) && !schedule.mayGetRows(from: []))
        schedule.foundUseless(one)
        #expect(!schedule.mayGetRows(from: one) && schedule.mayGetRows(from: both))
    }

    @Test func `read errors count as damage after two minutes`() {
        var schedule: BorrowingSchedule = BorrowingSchedule()
        #expect(!schedule.hasLastingReadErrors(at: 500_000))
        schedule.metReadError(at: 500_000)
        schedule.metReadError(at: 600_000)
        #expect(!schedule.hasLastingReadErrors(at: 619_999) && schedule.hasLastingReadErrors(at: 620_000))
    }
}
