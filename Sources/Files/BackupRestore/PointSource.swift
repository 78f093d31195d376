import BackupArchive
import ChatMachine
import ClusterModel
import Foundation
import Placement
import Projections

/// What a step of a restore has of one shard.
protocol ShardItem: Sendable {
    var shard: ShardID { get }
}

extension ShardPoint: ShardItem {}

/// Reads the shards of a restore point. A restore and a verification share it, so that both need the same.
struct PointSource: Sendable {
    let cluster: ClusterArchive
    let map: ShardMap
    let progress: RestoreProgress

    /// Each holds one shard's state in memory.
    private static let workers = min(max(ProcessInfo.processInfo.activeProcessorCount, 2), 4)

    init(_ point: RestorePoint, in cluster: ClusterArchive, progress: RestoreProgress) throws {
        guard let count = point.shardCount, (1...ShardMap.shardCounts.upperBound).contains(count - 1) else {
            throw RestoreFailure.inconsistent("the restore point does not list every shard once")
        }
        self.init(cluster, map: ShardMap(shardCount: count - 1), progress: progress)
    }

    init(_ cluster: ClusterArchive, map: ShardMap, progress: RestoreProgress) {
        self.cluster = cluster
        self.map = map
        self.progress = progress
    }

    /// Runs `work` for a few shards at a time. Returns in the order of the shards.
    func eachShard<Item: ShardItem, Value: Sendable>(
        _ shards: [Item], step: String = "", _ work: @escaping @Sendable (Item) async throws -> Value
    ) async throws -> [Value] {
        self.progress.update { $0 = RestoreProgress.Counts(step: step, shards: shards.count) }
        return try await shards.concurrentMap(width: Self.workers) { item in
            do {
                let value = try await work(item)
                self.progress.update { $0.shardsDone += 1 }
                return value
            } catch let error where error is CancellationError || error is RestoreSpace.Shortage {
                throw error
            } catch {
                throw ShardFailure(shard: item.shard, cause: error)
            }
        }
    }

    /// Builds the shard's projection in `folder` from its base and entries, and closes it after `body`. It needs nothing of
    /// any other shard.
    func withState<Value>(
        of point: ShardPoint, in folder: ShardFolder, _ body: (inout ShardReplay, ShardProjection) async throws -> Value
    ) async throws -> Value {
        try await Self.closing(try await ShardReplay.base(of: point, in: self, into: folder)) { replay, projection in
            try await replay.advance(to: point, in: self)
            return try await body(&replay, projection)
        }
    }

    /// Opens a projection that was built earlier, and closes it after `body`.
    func withState<Value>(
        of built: RestoreJournal.Shard, in folder: ShardFolder,
        _ body: (inout ShardReplay, ShardProjection) async throws -> Value
    ) async throws -> Value {
        let shard = built.point.shard
        let state = try ShardReplay.load(
            folder.projection(of: shard), as: ShardMachine(shard: shard, map: self.map), at: built.point.index,
            incarnation: built.incarnation, isVerifying: false)
        return try await Self.closing(state, body)
    }

    /// Creates an empty projection in `folder`, and closes it after `body`.
    func withEmptyState<Value>(
        of shard: ShardID, incarnation: GroupIncarnation, checksums: Bool, in folder: ShardFolder,
        _ body: (inout ShardReplay, ShardProjection) async throws -> Value
    ) async throws -> Value {
        try folder.removeProjection(of: shard)
        let path: String = folder.projection(of: shard)
        try ShardProjection.open(path: path, shard: shard, checksums: checksums).close()
        let state = try ShardReplay.load(
            path, as: ShardMachine(shard: shard, map: self.map), at: .zero, incarnation: incarnation, isVerifying: false
        )
        return try await Self.closing(state, body)
    }

    private static func closing<Value>(
        _ state: (replay: ShardReplay, projection: ShardProjection),
        _ body: (inout ShardReplay, ShardProjection) async throws -> Value
    ) async throws -> Value {
        var replay = state.replay
        let value: Value
        do {
            value = try await body(&replay, state.projection)
        } catch {
            try state.projection.close()
            throw error
        }
        try state.projection.close()
        return value
    }
}
