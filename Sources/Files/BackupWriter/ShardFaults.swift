import ChatService
import ClusterModel
import Replication

/// The shards that the writer cannot copy. A point waits for one briefly, and then goes on without it.
struct ShardFaults: Sendable {
    private struct Fault: Sendable {
        let since: ContinuousClock.Instant
        let reason: String
    }

    /// Longer than the detection of a silent leader and the election that follows.
    static let waitMax: Duration = .seconds(10)

    private var faults: [ShardID: Fault] = [:]
    /// Those that points no longer wait for. Every point still tries them.
    private(set) var stopped: Set<ShardID>

    /// - Parameter stopped: those that the archive's last point lacks.
    init(stopped: Set<ShardID>) { self.stopped = stopped }

    /// - Parameter shard: the one that was being copied, for errors that name none.
    /// - Returns: whether the point can go on, because the error concerns only stopped shards.
    mutating func note(_ error: any Error, copying shard: ShardID?, at now: ContinuousClock.Instant) -> Bool {
        let shards: [ShardID] = Self.shards(concernedBy: error, copying: shard)
        // No restore can do without the directory.
        guard !shards.isEmpty, !shards.contains(.directory) else { return false }
        for shard in shards {
            let since: ContinuousClock.Instant = self.faults[shard]?.since ?? now
            self.faults[shard] = Fault(since: since, reason: WriterError.explain(error))
            if now - since >= Self.waitMax { self.stopped.insert(shard) }
        }
        return self.stopped.isSuperset(of: shards)
    }

    /// All other shards are in that point, so they have recovered.
    mutating func wrotePoint(without shards: Set<ShardID>) {
        self.stopped = shards
        self.faults = self.faults.filter { shards.contains($0.key) }
    }

    /// For an operator; nil if no shard is stopped.
    var summary: String? {
        guard let first = self.stopped.min() else { return nil }
        let reason: String = self.faults[first]?.reason ?? "no leader has applied its entries"
        return "the last point is partial, because \(self.stopped.sorted().listed) cannot be copied: \(reason)"
    }

    private static func shards(concernedBy error: any Error, copying shard: ShardID?) -> [ShardID] {
        if error is ServiceError, let shard { return [shard] }
        guard let error = error as? BackupSourceError else { return [] }
        switch error {
        case .noLeader(let shards), .interrupted(let shards): return shards
        case .unavailable(let shard, _): return [shard]
        case .gap, .cancelled: return []
        }
    }
}
