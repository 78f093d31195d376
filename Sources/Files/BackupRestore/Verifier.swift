import BackupArchive
import ClusterModel
import Projections
import Synchronization

/// Proves that points can be restored, by restoring one shard after another into a temporary folder.
package final class Verifier: Sendable {
    private let cluster: ClusterArchive
    private let progress: RestoreProgress
    /// The shards whose state was rebuilt. Neighbouring points share most of them.
    private let good = Mutex<Set<ShardPoint>>([])

    /// How many points in a row may fail in another shard each, before the search for a good one ends.
    private static let candidatesMax = 256

    package init(_ cluster: ClusterArchive, progress: RestoreProgress) {
        self.cluster = cluster
        self.progress = progress
    }

    /// Reads every object that the point needs, applies its entries and compares the state hashes.
    ///
    /// - Parameter journal: is kept only if the verification ends without a result.
    /// - Returns: the files that a restore would lose. Any other damage is thrown.
    package func verify(_ point: RestorePoint, journal: VerifyJournal?) async throws -> FileLosses {
        let source = try PointSource(point, in: self.cluster, progress: self.progress)
        let shards: [FileLosses]
        do {
            shards = try await self.rebuild(point.shards, from: source) { shard, files in
                try await files.read(from: source, into: journal?.chunks(of: shard), isResuming: true)
            }
        } catch let error where error.isArchiveDamage {
            try journal?.remove()
            throw error
        }
        try journal?.remove()
        return FileLosses(joining: shards)
    }

    /// The last whole point before `time` that can be restored, or else the archive's last one if that can.
    ///
    /// Damage affects a series of points, so the search bisects with the failing shard alone, and verifies only its result
    /// in full. It reads no files, because their damage stops no restore.
    ///
    /// - Parameter failure: why the point at `time` is bad.
    package func lastGoodPoint(besides time: Timestamp?, failure: any Error) async throws -> Timestamp? {
        let all: [Timestamp] = try await self.cluster.pointTimes()
        let whole: Set<Timestamp> = Set(try await self.cluster.wholePointTimes())
        let failedTime: Timestamp? = all.last { $0 <= time ?? $0 }
        let times: [Timestamp] = all.filter { whole.contains($0) || $0 == failedTime }
        let failed = times.lastIndex { $0 == failedTime } ?? 0
        var (bad, suspect) = (failed, (failure as? ShardFailure)?.shard)
        for _ in 0..<Self.candidatesMax {
            guard let candidate = try await self.lastIndex(before: bad, in: times, goodFor: suspect) else { break }
            guard let damage = try await self.damage(at: times[candidate], in: { $0.shards }) else {
                return times[candidate]
            }
            (bad, suspect) = (candidate, (damage as? ShardFailure)?.shard)
        }
        guard failed < times.count - 1, let last = times.last else { return nil }
        return try await self.damage(at: last, in: { $0.shards }) == nil ? last : nil
    }

    /// The last point before `time` in which this shard is not damaged. That point may have no state of it.
    func lastGoodPoint(for shard: ShardID, before time: Timestamp) async throws -> RestorePoint? {
        let times: [Timestamp] = try await self.cluster.pointTimes()
        let bad: Int = times.count { $0 < time }
        guard let index = try await self.lastIndex(before: bad, in: times, goodFor: shard) else { return nil }
        return try await self.cluster.point(at: times[index])
    }

    /// - Parameter shard: nil if only the point's own object has to be readable.
    private func lastIndex(before bad: Int, in times: [Timestamp], goodFor shard: ShardID?) async throws -> Int? {
        func isGood(_ index: Int) async throws -> Bool {
            try await self.damage(at: times[index]) { $0.shards.filter { $0.shard == shard } } == nil
        }
        var (good, bad, step) = (bad, bad, 1)
        while true {
            guard bad > 0 else { return nil }
            good = max(bad - step, 0)
            if try await isGood(good) { break }
            (bad, step) = (good, step * 2)
        }
        while bad - good > 1 {
            let middle = (good + bad) / 2
            if try await isGood(middle) { good = middle } else { bad = middle }
        }
        return good
    }

    private func damage(at time: Timestamp, in shards: (RestorePoint) -> [ShardPoint]) async throws -> (any Error)? {
        do {
            let point = try await self.cluster.point(at: time)
            let unknown = shards(point).filter { shard in !self.good.withLock { $0.contains(shard) } }
            let source = try PointSource(point, in: self.cluster, progress: self.progress)
            _ = try await self.rebuild(unknown, from: source) { _, _ in }
            return nil
        } catch let error where error.isArchiveDamage {
            return error
        }
    }

    private func rebuild<Value: Sendable>(
        _ shards: [ShardPoint], from source: PointSource,
        then body: @escaping @Sendable (ShardID, ShardFiles) async throws -> Value
    ) async throws -> [Value] {
        try await ScratchFolder.with { path in
            let folder = ShardFolder(directory: path)
            return try await source.eachShard(shards) { shard in
                let value = try await source.withState(of: shard, in: folder) { replay, projection in
                    try await body(shard.shard, ShardFiles(at: shard, replay.machine, projection))
                }
                try folder.removeProjection(of: shard.shard)
                self.good.withLock { _ = $0.insert(shard) }
                return value
            }
        }
    }
}
