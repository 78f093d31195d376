import Glibc
import Synchronization
import Testing

@testable import WriteAheadLog

/// Fails to create its first segment, and would create all later ones.
private final class FailingOnce: LogDisk {
    let failure: DiskFailure
    private let attempts = Atomic<Int>(0)

    init(_ failure: DiskFailure) { self.failure = failure }

    func createSegment(_ number: SegmentNumber, blockCount: Int) throws(DiskFailure) {
        if self.attempts.add(1, ordering: .relaxed).oldValue == 0 { throw self.failure }
    }

    func segmentNumbers() -> [SegmentNumber] { [] }
    func recycleSegment(_ old: SegmentNumber, as new: SegmentNumber, blockCount: Int) {}
    func removeSegment(_ number: SegmentNumber) {}
    func openSegment(_ number: SegmentNumber) throws(DiskFailure) -> any SegmentFile { throw self.failure }
    func unlock() {}
}

@Suite struct SpareSyncTests {
    /// - Returns: whether the log got its segment in two attempts, and the errors that would have stopped the node.
    private func outcome(of failure: DiskFailure) throws -> (hasSegment: Bool, fatal: [WALError]) {
        let fatal = Monitor<[WALError]>([])
        let spares = try SpareSegments(
            disk: FailingOnce(failure), settings: SteppedLog.settings, next: SegmentNumber(1), ready: [],
            onFatal: { error in fatal.withLock { $0.append(error) } })
        let hasSegment: Bool = (0..<2).contains { _ in (try? spares.take(SegmentNumber(1))) != nil }
        spares.stop()
        return (hasSegment, fatal.withLock { $0 })
    }

    @Test(arguments: [DiskFailure.Operation.sync, .syncDirectory])
    func `a failed sync is reported once and never retried`(operation: DiskFailure.Operation) throws {
        let failure = DiskFailure(operation, errorNumber: EIO)
        let found = try self.outcome(of: failure)
        #expect(!found.hasSegment)
        #expect(found.fatal == [WALError.disk(failure)])
    }

    @Test func `a spare that found no space is made again`() throws {
        let found = try self.outcome(of: DiskFailure(.create, errorNumber: ENOSPC))
        #expect(found.hasSegment && found.fatal.isEmpty)
    }
}
