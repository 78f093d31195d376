import BackupArchive
import ClusterModel
import Raft
import Replication

/// A running node's own archive, from which it rebuilds a damaged shard. It only reads.
package struct BackupRepairArchive: RepairArchive {
    private let archive: Archive
    private let cluster: ClusterID

    private static let basesMax: Int = 3
    private static let pointsReadMax: Int = 16

    package init(_ archive: Archive, cluster: ClusterID) {
        self.archive = archive
        self.cluster = cluster
    }

    package func states(of shard: ShardID) async throws -> [any ArchivedState] {
        // A short outage must not cost a long download. The node reports a longer one.
        let store = RetryingStore(self.archive.store, retry: OutageRetry(limit: .seconds(60), notify: { _ in }))
        let cluster = ClusterArchive(self.cluster, in: self.archive.with(store: store))
        var times: [Timestamp] = try await cluster.pointTimes()
        // A disk that is not mounted looks the same, and a new archive soon gets a partial point.
        guard !times.isEmpty else { throw RebuildFailure.postponed("\(store) has no restore point of this cluster") }
        var states: [any ArchivedState] = []
        var bases: Set<Timestamp> = []
        var unreadable: ArchiveError?
        for _ in 0..<Self.pointsReadMax {
            guard states.count < Self.basesMax, let time = times.popLast() else { break }
            do {
                guard let point = try await cluster.point(at: time)[shard] else { return states }
                // A clock that went back may have dated a base after its points.
                guard bases.insert(point.chain.createdAt).inserted else { continue }
                states.append(PointState(cluster: cluster, point: point))
                times.removeAll { $0 >= point.chain.createdAt }
            } catch let error as ArchiveError {
                if case .unavailable = error { throw error }
                unreadable = unreadable ?? error
            }
        }
        guard states.isEmpty, let error = unreadable else { return states }
        // An operator can correct a wrong key.
        throw error.isDamage ? RebuildFailure.unusable("\(error)") : RebuildFailure.postponed("\(error)")
    }
}

private struct PointState: ArchivedState {
    let cluster: ClusterArchive
    let point: ShardPoint

    var position: ArchivedPosition {
        let chain: Chain = self.point.chain
        return ArchivedPosition(
            incarnation: chain.incarnation, baseIndex: chain.baseIndex, baseBytes: chain.baseBytes,
            point: StateCheck(index: self.point.index, stateHash: self.point.stateHash), lastIndex: chain.lastIndex,
            lastTerm: chain.lastTerm)
    }

    func readBase(to path: String, progress: @escaping @Sendable () -> Void) async throws {
        do {
            _ = try await self.cluster.readBase(of: self.point.chain, to: path) { _ in progress() }
        } catch let error as ArchiveError {
            throw self.failure(error)
        }
    }

    func readEntries(through last: LogIndex, _ consume: @Sendable ([Entry]) async throws -> Void) async throws {
        do {
            var entries: ArchivedEntries = try await self.cluster.entries(
                of: ShardPoint(chain: self.point.chain, index: last, stateHash: 0))
            while let page = try await entries.next() { try await consume(page) }
        } catch let error as ArchiveError {
            throw self.failure(error)
        }
    }

    private func failure(_ error: ArchiveError) -> RebuildFailure {
        let isDamage: Bool = ShardFailure(shard: self.point.shard, cause: error).isArchiveDamage
        return isDamage ? .unusable("\(error)") : .postponed("\(error)")
    }
}
