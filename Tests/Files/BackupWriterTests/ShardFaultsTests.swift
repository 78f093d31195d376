import ChatService
import ClusterModel
import Replication
import Telemetry
import Testing

@testable import BackupWriter

@Suite struct ShardFaultsTests {
    private let start: ContinuousClock.Instant = .now
    private let shard: ShardID = ShardID(3)

    /// Whether a point goes on after meeting the error twice, so far apart.
    private func goesOn(_ error: any Error, copying shard: ShardID? = nil, after time: Duration) -> Bool {
        var faults = ShardFaults(stopped: [])
        _ = faults.note(error, copying: shard, at: self.start)
        return faults.note(error, copying: shard, at: self.start + time)
    }

    @Test func `a point waits for an election, and goes on when a shard's fault lasts`() {
        let errors: [any Error] = [
            BackupSourceError.noLeader([self.shard]), BackupSourceError.interrupted([self.shard]),
            BackupSourceError.unavailable(self.shard, reason: "its disk failed"), ServiceError.damaged,
        ]
        for error in errors {
            #expect(!self.goesOn(error, copying: self.shard, after: .seconds(5)))
            #expect(self.goesOn(error, copying: self.shard, after: ShardFaults.waitMax))
        }
    }

    @Test func `no point goes on without the directory, or after a fault of no shard`() {
        let errors: [any Error] = [
            BackupSourceError.noLeader([.directory, self.shard]), BackupSourceError.interrupted([]),
            ServiceError.damaged, WriterError.leaseLost,
        ]
        for error in errors { #expect(!self.goesOn(error, copying: .directory, after: .seconds(3_600))) }
        #expect(!self.goesOn(WriterError.leaseLost, copying: self.shard, after: .seconds(3_600)))
    }

    @Test func `a shard that has recovered gets the whole wait again`() {
        var faults = ShardFaults(stopped: [self.shard])
        let error = BackupSourceError.noLeader([self.shard])
        let whileStopped: Bool = faults.note(error, copying: nil, at: self.start)
        faults.wrotePoint(without: [])
        let afterRecovery: Bool = faults.note(error, copying: nil, at: self.start + .seconds(3_600))
        #expect(whileStopped)
        #expect(!afterRecovery)
        #expect(faults.summary == nil)
    }

    @Test func `a partial point is a failure, and ends a request without serving it`() async throws {
        let progress = WriterProgress(archive: "/backup", lagMax: .seconds(310), metrics: Metrics())
        progress.beginWriting(epoch: 1)
        async let isServed = progress.requestPoint(within: .seconds(60))
        try await progress.pause(for: .seconds(60), after: 0)
        progress.wrote(point: .zero, absentChunks: 0, faults: ShardFaults(stopped: [self.shard]))
        _ = progress.succeeded(serving: progress.lastRequest.number)
        let result: Bool = try await isServed
        #expect(!result)
        #expect(!progress.lastRequest.isOpen)
        #expect(progress.report.error.contains("partial, because shard 3 cannot be copied"))
        #expect(progress.details.problems.map(\.code) == ["unreadable_shards"])
        // Another node would do no better, so none takes over.
        #expect(progress.report.archiveDownSeconds == 0)
        progress.wrote(point: .zero, absentChunks: 0)
        #expect(progress.report.error.isEmpty)
    }
}
