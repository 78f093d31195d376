import BackupArchive
import ClusterModel
import Persistence
import Raft
import Replication

/// Whether an archive's last point is a state that this cluster has been in.
///
/// A point that the directory has not recorded is either from a writer that stopped just before recording it, or from
/// another copy of the cluster. The logs tell which: a copy has other entries at the same indices, or none.
struct HistoryCheck {
    enum Comparison {
        case same
        case different
        /// The shard has no leader, its log has released the entries, its quorum was forced, or the archive cannot provide
        /// them.
        case unknown
    }

    let cluster: ClusterArchive
    let source: BackupSource

    private static let entriesCompared: UInt64 = 16

    func isOwn(_ survey: ArchiveSurvey) async throws -> Bool {
        guard let point = survey.unknownPoint else { return survey.unrecordedCount <= 1 }
        let heads = try await self.source.heads()
        let results = try await point.shards.concurrentMap(width: 4) { shard -> Comparison in
            guard let head = heads.first(where: { $0.shard == shard.shard }) else { return .unknown }
            return try await self.compare(shard, with: head.position)
        }
        return Self.isOwn(results, unrecordedCount: survey.unrecordedCount)
    }

    /// A copy that wrote several points has recorded them, so its directory cannot be the same as this one.
    ///
    /// - Parameter shards: in order, so the directory is first.
    static func isOwn(_ shards: [Comparison], unrecordedCount: Int) -> Bool {
        !shards.contains(.different) && (unrecordedCount <= 1 || shards.first == .same)
    }

    private func compare(_ shard: ShardPoint, with head: BackupPosition) async throws -> Comparison {
        let incarnation = shard.chain.incarnation
        guard head.incarnation == incarnation else { return head.incarnation > incarnation ? .unknown : .different }
        guard head.index >= shard.index else { return .different }
        let start = LogIndex(shard.index.rawValue - min(shard.index.rawValue, Self.entriesCompared))
        let archived = try await unlessDamaged { try await self.archivedEntries(of: shard, after: start) } ?? []
        guard let first = archived.first else { return .unknown }
        do {
            let logged = try await self.source.entries(
                of: shard.shard, after: BackupPosition(index: first.index.previous(), incarnation: incarnation),
                through: BackupPosition(index: shard.index, incarnation: incarnation))
            return archived.starts(with: logged) ? .same : .different
        } catch {
            guard error == .gap(shard.shard) else { throw error }
            return .unknown
        }
    }

    private func archivedEntries(of shard: ShardPoint, after start: LogIndex) async throws -> [Entry] {
        var reader = try await self.cluster.entries(of: shard, after: start)
        var entries: [Entry] = []
        while let batch = try await reader.next() { entries += batch }
        return entries
    }
}
