import ClusterModel
import Testing

@testable import Replication

@Suite struct ArchiveRepairTests {
    /// A sole voter's, with the entries 101 through 200.
    private let log: LogExtent = LogExtent(
        incarnation: .founding, baseIndex: LogIndex(100), committedIndex: LogIndex(200), syncedIndex: LogIndex(200),
        lastIndex: LogIndex(200), isComplete: true, termAtArchiveEnd: Term(3), ownState: nil)

    private func archived(through index: UInt64, term: UInt64 = 3, incarnation: UInt32 = 0) -> ArchivedPosition {
        ArchivedPosition(
            incarnation: GroupIncarnation(incarnation), baseIndex: LogIndex(10), baseBytes: 4_096,
            point: StateCheck(index: LogIndex(index), stateHash: 7), lastIndex: LogIndex(index), lastTerm: Term(term))
    }

    private func verdict(_ extent: LogExtent, _ archived: ArchivedPosition) -> String {
        do throws(RebuildFailure) {
            let target: LogIndex = try extent.target(after: archived)
            return "through \(target.rawValue)"
        } catch {
            return error.isUnusable ? "unusable" : "postponed"
        }
    }

    @Test func `the archive must end within the log`() {
        let ends: [UInt64] = [99, 100, 200, 201]
        let verdicts: [String] = ends.map { self.verdict(self.log, self.archived(through: $0)) }
        #expect(verdicts == ["unusable", "through 200", "through 200", "unusable"])
    }

    @Test func `another incarnation or another term is another history`() {
        #expect(self.verdict(self.log, self.archived(through: 150, incarnation: 1)) == "unusable")
        #expect(self.verdict(self.log, self.archived(through: 150, term: 2)) == "unusable")
    }

    @Test func `a log that lacks what the damaged file had is not used`() {
        var extent: LogExtent = self.log
        extent.ownState = StateCheck(index: LogIndex(201), stateHash: 7)
        #expect(self.verdict(extent, self.archived(through: 150)) == "unusable")
    }

    @Test func `a follower applies only entries that it knows to be committed`() {
        var extent: LogExtent = self.log
        (extent.isComplete, extent.committedIndex) = (false, LogIndex(100))
        #expect(self.verdict(extent, self.archived(through: 150)) == "through 150")
        #expect(self.verdict(extent, self.archived(through: 150, term: 2)) == "postponed")
        #expect(self.verdict(extent, self.archived(through: 150, term: 0)) == "postponed")
        #expect(self.verdict(extent, self.archived(through: 201)) == "postponed")
        extent.ownState = StateCheck(index: LogIndex(170), stateHash: 7)
        #expect(self.verdict(extent, self.archived(through: 150, term: 0)) == "through 170")
    }

    @Test func `a peer comes first, and a salvage does not wait long`() {
        var schedule: ArchiveSchedule = ArchiveSchedule(at: 0)
        #expect(schedule.dueAt == ArchiveSchedule.peerMilliseconds)
        let waitsAtFirst: Bool = schedule.ask(at: 1_000)
        let waitsLater: Bool = schedule.ask(at: 1_000 + ArchiveSchedule.patienceMilliseconds)
        #expect(waitsAtFirst && !waitsLater && schedule.dueAt == 1_000 && schedule.mayHelp)
    }

    @Test func `an archive that is down is tried again, with growing pauses and patience`() {
        var schedule: ArchiveSchedule = ArchiveSchedule(at: 0)
        let attempts: [(at: UInt64, next: UInt64)] = [(0, 1_000), (40_000, 50_000), (1_000_000, 1_060_000)]
        for attempt in attempts {
            schedule.fail(.postponed("down"), ofAttemptAt: attempt.at, at: attempt.at)
            let waits: Bool = schedule.ask(at: attempt.at)
            #expect(schedule.dueAt == attempt.next && schedule.mayHelp && !waits)
        }
        #expect(schedule.silenceMax(ofAttemptAt: 1_060_000) == 1_060_000)
    }

    @Test func `an outage does not hide that the archive is unusable`() {
        var schedule: ArchiveSchedule = ArchiveSchedule(at: 0)
        schedule.fail(.unusable("a gap"), ofAttemptAt: 0, at: 10_000)
        #expect(schedule.dueAt == 1_010_000)
        schedule.fail(.postponed("down"), ofAttemptAt: 1_010_000, at: 1_010_000)
        #expect(!schedule.mayHelp && schedule.failure == RebuildFailure.unusable("a gap"))
    }
}
