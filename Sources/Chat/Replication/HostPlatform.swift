// What a host stands on: its log, its projections, threads for what blocks, and chance.

import ChatMachine
import ChatModel
import ClusterModel
import Dispatch
import Foundation
import Logging
import Projections
import WriteAheadLog

/// The world below a `ReplicationHost`. `DiskPlatform` is a node's own; the simulator has one in virtual time.
package protocol HostPlatform: Sendable {
    /// Writes rows, and opens, replaces and removes files.
    var writerPool: any WorkPool { get }
    /// Reads for people, in any order.
    var readerPool: any WorkPool { get }
    /// Reads the log, and the pages that committed entries need, in any order. No person's read can delay it.
    var entryPool: any WorkPool { get }
    /// Runs searches in any order: one may take a thousand times as long as a page of history.
    var searchPool: any WorkPool { get }
    /// For indexing, checkpoints and scrubs.
    var bulkPool: any WorkPool { get }
    /// For snapshots and a backup's bases, one at a time. Copying or verifying a large shard takes minutes.
    var copyPool: any WorkPool { get }
    var shards: any ShardStore { get }

    /// Opens the node's log, once a process. Blocks.
    /// - Parameters: as of `WriteAheadLog.open`.
    func openLog(
        settings: WALSettings, logger: Logger, onSynced: @escaping @Sendable ([SyncedAppend]) -> Void,
        onFatal: @escaping @Sendable (WALError) -> Void
    ) throws(WALError) -> (log: any ReplicaLog, recovery: WALRecovery)

    /// Opens or makes one shard's projection. Blocks.
    ///
    /// - Parameter checksums: whether a new file gets page checksums.
    func openProjection(of shard: ShardID, checksums: Bool) throws(ProjectionError) -> any ReplicaProjection

    /// Runs `work` for each number below `count`, in any order, several at once where that is quicker. Blocks until all of
    /// it is done.
    func forEach(below count: Int, _ work: @Sendable (Int) -> Void)

    /// How long the calling thread was ready to run since it began, and did not for want of a processor; nil where that is
    /// not known.
    func processorWait() -> Duration?

    /// A new number at each call, and others in each process.
    func chance() -> UInt64
}

/// Threads for what blocks.
package protocol WorkPool: Sendable {
    func start()
    /// Any thread; returns at once. The work runs alone, so it waits for any slow file, and everything waits for it.
    func submit(_ work: @escaping @Sendable () -> Void)
    /// The same, but the work waits only for the earlier work of its strand, if it has one.
    func submit(in strand: WorkStrand?, _ work: @escaping @Sendable () -> Void)
    /// The strands that have delayed their own work for this long. Does not block.
    func strands(delayedBy delay: Duration) -> [WorkStrand]
    /// How long new work of this strand would wait for its turn. Does not block.
    func expectedWait(in strand: WorkStrand) -> Duration
    /// Returns when no work is running or queued.
    func shutdown() async
}

/// For pools that do not separate strands, such as the simulator's.
extension WorkPool {
    package func submit(in strand: WorkStrand?, _ work: @escaping @Sendable () -> Void) { self.submit(work) }
    package func strands(delayedBy delay: Duration) -> [WorkStrand] { [] }
    package func expectedWait(in strand: WorkStrand) -> Duration { .zero }
}

/// The log as a host uses it; see `WriteAheadLog` for the rules.
package protocol ReplicaLog: AnyObject, Sendable {
    func submit(_ appends: [WALAppend])
    func release(_ shard: ShardID, below index: LogIndex, note: [UInt8])
    func repaired(_ shard: ShardID)
    func rollOver()
    func read(
        _ shard: ShardID, from first: LogIndex, to end: LogIndex, bytesMax: Int
    ) throws(WALError) -> [WALEntry]
    var statistics: WALStatistics { get }
    func close()
}

/// One shard's projection as a host uses it; see `ShardProjection` for the rules. Every call may block.
package protocol ReplicaProjection: AnyObject, Sendable {
    var appliedIndex: LogIndex { get }
    func load(into machine: inout ShardMachine) throws(ProjectionError)
    func write(
        _ rows: QueuedRows, after: LogIndex?, appliedIndex: LogIndex, stateHash: UInt64
    ) throws(ProjectionError)
    func answer(_ request: HistoryRequest) throws(ProjectionError) -> QueryAnswer
    /// Pages that the machine has left on disk.
    func pages(_ ranges: [PageRange]) throws(ProjectionError) -> [HistoryPage]
    /// The rows of such pages that a query needs.
    func excerpts(_ parts: [PagePart]) throws(ProjectionError) -> [PageExcerpt]
    /// Does not block.
    func wantsToStorePages(through horizon: Timestamp) -> Bool
    /// A step of storing the summaries of old pages, which make `load` quick. It may be left for later at any time.
    func storePages(through horizon: Timestamp) throws(ProjectionError)
    /// Where the first hits stand; not complete when the index is too far behind.
    func positions(of search: ShardSearch) throws(ProjectionError) -> FoundPositions
    /// - Returns: up to where the state would survive a power loss.
    func tidy() throws(ProjectionError)
    func checkpoint() throws(ProjectionError) -> LogIndex
    /// Whether something is left for `tidy` and `checkpoint` to forget.
    func holdsErased() throws(ProjectionError) -> Bool
    func close() throws(ProjectionError)
    /// Whether `index` has something to do.
    var wantsIndexing: Bool { get }
    /// A step of bringing the index of texts up to what has been written; it may be left for later at any time.
    ///
    /// - Returns: whether there is more to do.
    func index() throws(ProjectionError) -> Bool
    /// How far the index is behind what has been written. Does not block.
    var indexLag: IndexLag { get }
    /// Forgets the index; `index` makes it anew, and until then a search says that it is not complete.
    func rebuildIndex() throws(ProjectionError)
    /// Lets `index` add the terms that releases before data version 6 could not erase. Does not block.
    func allowCurrentTerms()
    /// Does not block.
    var hasChecksums: Bool { get }
    func addChecksums() throws(ProjectionError)
    /// Whether `addRecordCopy` has something to do. Does not block.
    var wantsRecordCopy: Bool { get }
    func addRecordCopy() throws(ProjectionError)
    /// The history that a salvaged file lacks; known after `load`. Does not block.
    var gaps: FileGaps { get }
    var fileBytes: UInt64 { get }
    /// Set once a sync of the file has failed. Does not block.
    var syncFailure: ProjectionError? { get }
    /// Which rows have changed since the file was opened.
    var changes: ChangeJournal? { get }
    /// Fixes the state that the scrub hashes. Call it between two writes.
    func beginScrub() throws(ProjectionError) -> any ProjectionScrub
}

extension ReplicaProjection {
    /// For projections without a file.
    package var syncFailure: ProjectionError? { nil }
    package var changes: ChangeJournal? { nil }
    package func allowCurrentTerms() {}
    package var wantsRecordCopy: Bool { false }
    package func addRecordCopy() throws(ProjectionError) {}
    package func excerpts(_ parts: [PagePart]) throws(ProjectionError) -> [PageExcerpt] {
        let pages: [HistoryPage] = try self.pages(parts.map { $0.page })
        return zip(parts, pages).map { PageExcerpt($0.0, of: $0.1) }
    }
}

extension WriteAheadLog: ReplicaLog {}
extension ShardProjection: ReplicaProjection {}

/// A node's data directory and real threads.
package struct DiskPlatform: HostPlatform {
    private let directory: String
    // Bounded by what is in flight: one write a shard, reads by `ReadQueues`.
    package let writerPool: any WorkPool = ThreadWorkPool(WorkLimits(threads: 1))
    package let readerPool: any WorkPool = ThreadWorkPool(WorkLimits(threads: 2))
    package let entryPool: any WorkPool = ThreadWorkPool(WorkLimits(threads: 2))
    // A search or a step of bulk work may take a second on a healthy disk.
    package let searchPool: any WorkPool = ThreadWorkPool(WorkLimits(threads: 2, stuckAfter: .seconds(2)))
    // Copies of large shards would delay the exit, and a stopped host has no use for them.
    package let bulkPool: any WorkPool = ThreadWorkPool(
        WorkLimits(threads: 1, stuckAfter: .seconds(2)), atShutdown: .drop)
    package let copyPool: any WorkPool = ThreadWorkPool(WorkLimits(threads: 1), atShutdown: .drop)
    private let folder: ShardFolder

    package init(directory: String) {
        self.directory = directory
        self.folder = ShardFolder(directory: directory + "/shards")
    }

    package var shards: any ShardStore { DiskShardStore(folder: self.folder) }

    package func openLog(
        settings: WALSettings, logger: Logger, onSynced: @escaping @Sendable ([SyncedAppend]) -> Void,
        onFatal: @escaping @Sendable (WALError) -> Void
    ) throws(WALError) -> (log: any ReplicaLog, recovery: WALRecovery) {
        try WriteAheadLog.open(
            directory: self.directory + "/wal", settings: settings, logger: logger, onSynced: onSynced,
            onFatal: onFatal)
    }

    package func openProjection(of shard: ShardID, checksums: Bool) throws(ProjectionError) -> any ReplicaProjection {
        try self.folder.create()
        return try ShardProjection.open(path: self.folder.projection(of: shard), shard: shard, checksums: checksums)
    }

    package func forEach(below count: Int, _ work: @Sendable (Int) -> Void) {
        DispatchQueue.concurrentPerform(iterations: count, execute: work)
    }

    package func processorWait() -> Duration? {
        // Nanoseconds on a processor, nanoseconds ready without one, turns (Linux, Documentation/scheduler/sched-stats).
        guard let text = try? String(contentsOfFile: "/proc/thread-self/schedstat", encoding: .utf8) else { return nil }
        let words = text.split(separator: " ")
        return words.count == 3 ? Int64(words[1]).map { .nanoseconds($0) } : nil
    }

    package func chance() -> UInt64 { UInt64.random(in: .min ... .max) }
}
