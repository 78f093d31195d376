import ChatModel
import ChatService
import ClusterModel
import FileChunks
import Logging
import Synchronization

package struct FileKeeperSettings: Sendable {
    /// Of all that the keeper moves and reads.
    package var bytesPerSecond = 16 << 20
    /// Between two looks at who keeps which shard.
    package var lookInterval: Duration = .seconds(2)
    /// Between two comparisons of a shard's files with the disk, while nothing changes.
    package var compareInterval: Duration = .seconds(600)
    /// A node with many chunks compares all of them less often, so that it checks this many in a second on average.
    package var comparedChunksPerSecond: Int = 100
    /// The limit of that, since only a full comparison removes the chunks of deleted files.
    package var compareIntervalMax: Duration = .seconds(12 * 3_600)
    /// Files younger than this are compared at `compareInterval` in any case. An upload may take a day.
    package var recentMilliseconds: Int64 = 25 * 3_600 * 1_000
    /// The interval after the first comparison, and after one that could not be finished or found something missing.
    package var retryInterval: Duration = .seconds(30)
    /// The same for a bucket, whose listing costs money.
    package var sweepInterval: Duration = .seconds(3_600)
    /// Between two attempts to remove a shard's chunks from a bucket that the cluster leaves.
    package var emptyInterval: Duration = .seconds(5)
    /// How old a chunk must be that no file names before it is removed: younger ones belong to uploads under way.
    package var unnamedMilliseconds: Int64 = 24 * 3_600 * 1_000
    /// In which all chunks are read once.
    package var scrubMilliseconds: Int64 = 14 * 24 * 3_600 * 1_000
    /// While this is true, the chunks of a deleted file are removed at once, however young they are.
    package var isShortOfSpace: @Sendable () -> Bool = { false }

    package init() {}
}

/// Since the start, but for `missing`.
package struct FileKeeperStatistics: Sendable, Hashable {
    /// Chunks that files name and that this node was to have and had not, at the last look at each shard.
    package var missing = 0
    /// Chunks that were fetched from other nodes because they were missing or rotten.
    package var repaired = 0
    /// Chunks that no file named any more.
    package var removed = 0
    /// Chunks of shards that other nodes keep now, which have them.
    package var handedOver = 0
    /// Chunks that went from this disk to the bucket, or from the bucket to the disks.
    package var moved = 0
    /// Chunks that are to go that way; nil while a bucket is not counted, or other nodes write there.
    package var toMove: Int? = 0
}

/// Brings the chunks on this node's disk to what the shards' logs want there, at a bounded rate.
///
/// `+Comparing` fetches what is missing and removes what no file names, `+Leaving` hands over the shards that went to other
/// nodes, `+Scrubbing` reads everything in turn, `+Delivering` brings others what they missed a moment ago. With a bucket,
/// `+Moving` brings the disk's chunks there and `+Sweeping` compares it with the logs; `+Emptying` is the way back.
/// `+Reclaiming` removes deleted files early when the disk is almost full.
package final class FileKeeper: Sendable {
    struct State {
        var statistics = FileKeeperStatistics()
        var missing: [ShardID: Int] = [:]
        /// At least so many chunks are missing in the shard that is being compared.
        var fetching: [ShardID: Int] = [:]
        var comparisons: [ShardID: Comparison] = [:]
        /// How many chunks each shard's files named in their last full listing.
        var namedCounts: [ShardID: Int] = [:]
        /// The slot of time whose chunks were read last.
        var scrubbed: Int64?
        /// In a bucket that the cluster leaves, of the shards that this node empties.
        var remainders: [ShardID: Remainder] = [:]
        var areRemaindersKnown = false
    }

    let store: FileStore
    let settings: FileKeeperSettings
    let now: @Sendable () -> Timestamp
    let pace: Pace
    let state = Mutex(State())
    var chunks: FileChunks { self.store.chunks }
    var catalogue: any FileCatalogue { self.store.catalogue }
    var logger: Logger { self.store.logger }

    package init(
        store: FileStore, settings: FileKeeperSettings = FileKeeperSettings(), now: @escaping @Sendable () -> Timestamp
    ) {
        self.store = store
        self.settings = settings
        self.now = now
        self.pace = Pace(bytesPerSecond: settings.bytesPerSecond)
    }

    package var statistics: FileKeeperStatistics {
        self.state.withLock { state in
            var statistics = state.statistics
            statistics.missing = state.missing.values.reduce(0, +)
            if self.store.target != nil {
                statistics.toMove = self.chunks.tally.chunks
            } else if self.store.bucket != nil {
                let left = state.remainders.values.reduce(0) { $0 + $1.chunks }
                statistics.toMove = state.areRemaindersKnown ? left : nil
            }
            return statistics
        }
    }

    /// How many chunks this disk lacks of each shard, as far as it has compared them. It is empty with a bucket.
    package var missingChunks: [ShardID: Int] {
        self.store.target == nil ? self.state.withLock { $0.missing.merging($0.fetching, uniquingKeysWith: max) } : [:]
    }

    /// Works until the task is cancelled.
    package func run() async {
        await withDiscardingTaskGroup { tasks in
            tasks.addTask { await self.repeating(self.compareAll) }
            guard self.store.target == nil else {
                tasks.addTask { await self.repeating(self.moveAll) }
                return
            }
            tasks.addTask { await self.repeating(self.deliverMissed) }
            tasks.addTask { await self.repeating(self.leaveAll) }
            tasks.addTask { await self.repeating(self.scrubSlot) }
            tasks.addTask { await self.repeating(self.reclaimWhileShort) }
            if self.store.bucket != nil { tasks.addTask { await self.repeating(self.emptyAll) } }
        }
    }

    private func repeating(_ work: () async throws(CancellationError) -> Void) async {
        while !Task.isCancelled {
            // Either throws when the task is cancelled, and nothing else.
            guard (try? await work()) != nil, (try? await PollTimer.wait(every: self.settings.lookInterval)) != nil
            else {
                return
            }
        }
    }

    /// Fetches a chunk that this node is to have from the bucket or a node that has it.
    ///
    /// - Returns: false when nobody gives it, or the disk does not take it.
    func repair(_ chunk: FileChunk, of shard: ShardID, from keepers: [NodeID]) async throws(CancellationError) -> Bool {
        try await self.pace.take(Int(chunk.size))
        var found = await self.store.readBucket(chunk, of: shard)
        if found == nil { found = await self.store.fetch(chunk, of: shard, from: keepers) }
        guard let bytes = found, await self.store.keep(bytes, chunk.digest, of: shard, on: self.store.node) == .kept
        else { return false }
        self.state.withLock { $0.statistics.repaired += 1 }
        return true
    }
}
