import Testing

@testable import Replication

@Suite struct RepairScheduleTests {
    @Test func `the sources that lose nothing come before a salvage`() {
        var schedule: RepairSchedule = RepairSchedule()
        var tried: [RepairSource] = [schedule.source]
        while schedule.advance() { tried.append(schedule.source) }
        #expect(tried == [.ownFile, .peer, .log, .archive, .peerRows, .salvage])
        #expect(schedule.isDue(at: 0) && !schedule.isExhausted)
    }

    @Test func `pauses grow with the failure, up to their limit, and each attempt begins with the first source`() {
        var schedule: RepairSchedule = RepairSchedule()
        let attempts: [(at: UInt64, next: UInt64)] = [(5_000, 6_000), (45_000, 55_000), (1_005_000, 1_065_000)]
        for attempt in attempts {
            _ = schedule.advance()
            schedule.retry(afterReadError: true, at: attempt.at, pauseMax: 60_000)
            #expect(!schedule.isDue(at: attempt.next - 1) && schedule.isDue(at: attempt.next))
            #expect(schedule.source == .ownFile && !schedule.isExhausted)
        }
    }

    @Test func `only the time of read errors makes them lasting`() {
        let limit: UInt64 = RepairSchedule.readErrorMillisecondsMin
        var schedule: RepairSchedule = RepairSchedule()
        schedule.retry(afterReadError: false, at: 0, pauseMax: 60_000)
        #expect(!schedule.hasLastingReadErrors(at: limit))
        schedule.retry(afterReadError: true, at: limit, pauseMax: 60_000)
        #expect(!schedule.hasLastingReadErrors(at: 2 * limit - 1) && schedule.hasLastingReadErrors(at: 2 * limit))
    }

    @Test(arguments: [false, true])
    func `attempts go on after a read error, and after a wrong checksum only if something changes`(isReadError: Bool) {
        var schedule: RepairSchedule = RepairSchedule()
        schedule.exhaust(afterReadError: isReadError, at: 1_000, pauseMax: 60_000)
        #expect(schedule.isExhausted && schedule.isDue(at: 61_000) == isReadError)
        schedule.reopen()
        #expect(!schedule.isExhausted && schedule.isDue(at: 1_000))
    }
}
