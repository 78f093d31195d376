import ChatService
import ClusterModel
import Telemetry
import Testing

@testable import BackupWriter

@Suite struct WriterProgressTests {
    @Test func `an overdue point is a fault, except during the first backup`() {
        let progress = WriterProgress(archive: "/backup", lagMax: .seconds(310), metrics: Metrics())
        progress.beginWriting(epoch: 1)
        progress.setPending(since: .now - .seconds(400))
        #expect(progress.report.error.isEmpty && progress.report.lagSeconds >= 400)
        progress.wrote(point: .zero, absentChunks: 0)
        #expect(progress.report.error.contains("overdue"))
        progress.setPending(since: nil)
        #expect(progress.report.error.isEmpty && progress.report.lagSeconds == 0)
    }

    @Test func `an archive that hangs counts as down, also during the first backup`() async {
        let calls = ArchiveCalls()
        let progress = WriterProgress(archive: "/backup", lagMax: .seconds(310), calls: calls, metrics: Metrics())
        progress.beginWriting(epoch: 1)
        let slow = await calls.track(from: .now - .seconds(5)) { progress.report }
        #expect(slow.error.isEmpty && slow.archiveDownSeconds == 0)
        let hung = await calls.track(from: .now - .seconds(300)) { progress.report }
        #expect(hung.error.contains("has not responded"))
        #expect(hung.archiveDownSeconds >= LeaseRule.archiveDownSecondsMax)
        #expect(progress.report.error.isEmpty && progress.report.archiveDownSeconds == 0)
    }

    @Test func `a shard that cannot be read is a fault, and a failed expiry a warning`() throws {
        let progress = WriterProgress(archive: "/backup", lagMax: .seconds(310), metrics: Metrics())
        progress.beginWriting(epoch: 1)
        progress.setExpiryError("read-only")
        #expect(progress.report.error.isEmpty)
        progress.setReadError("cannot read shard 3", of: ShardID(3))
        _ = progress.succeeded(serving: nil)
        #expect(progress.report.error == "cannot read shard 3")
        #expect(progress.details.problems.map(\.code) == ["unreadable_shards", "expiry_failing"])
        #expect(try WriterDetails(encoded: progress.details.encoded) == progress.details)
        progress.setReadError(nil, of: ShardID(3))
        #expect(progress.report.error.isEmpty)
    }

    @Test func `unrecorded points are the cluster's own only if its logs agree`() {
        #expect(HistoryCheck.isOwn([.unknown, .unknown], unrecordedCount: 1))
        #expect(HistoryCheck.isOwn([.same, .unknown], unrecordedCount: 9))
        #expect(!HistoryCheck.isOwn([.unknown, .same], unrecordedCount: 2))
        #expect(!HistoryCheck.isOwn([.same, .different], unrecordedCount: 0))
    }

    @Test func `a point that began before a request does not serve it`() async throws {
        let progress = WriterProgress(archive: "/backup", lagMax: .seconds(310), metrics: Metrics())
        progress.beginWriting(epoch: 1)
        let before = progress.lastRequest.number
        async let isServed = progress.requestPoint(within: .seconds(60))
        try await progress.pause(for: .seconds(60), after: before)
        _ = progress.succeeded(serving: before)
        #expect(progress.lastRequest.isOpen)
        _ = progress.succeeded(serving: progress.lastRequest.number)
        let result = try await isServed
        #expect(result)
    }
}
