import ClusterActors
import ClusterModel
import NIOCore
import Projections
import Raft
import Replication
import Synchronization

/// The whole cluster as a backup reads it, from any node: consistent cuts, and each shard's base and entries.
///
/// To archive a point, first copy a base of each shard that needs one. Then take a `cut`, and copy each shard's `entries`
/// up to its mark. In that order no base is ahead of the cut.
///
/// No call holds more than about a megabyte, and none delays the truncation of a log. All end when their task is cancelled.
package final class BackupSource: Sendable {
    private static let readTimeout: Duration = .seconds(20)
    /// Pieces of a base wait on the holder's copy thread, behind snapshots of other shards.
    private static let pieceTimeout: Duration = .seconds(300)
    private static let baseTimeout: Duration = .seconds(3_600)

    private let host: ReplicationHost
    private let links: Links
    private let coordinator: CutCoordinator
    /// From the last call of `heads`.
    private let leaders = Mutex<[ShardID: NodeID]>([:])

    /// - Parameters:
    ///   - peers: the other nodes that are connected now.
    ///   - now: the wall clock.
    package init(
        host: ReplicationHost, system: ClusterActorSystem, peers: @escaping @Sendable () -> [NodeID],
        now: @escaping @Sendable () -> Timestamp
    ) {
        self.host = host
        self.links = Links(system: system, connectedPeers: peers)
        self.coordinator = CutCoordinator(host: host, links: self.links, now: now)
    }

    // MARK: Cuts

    /// What each shard has committed, in the order of the shards. It includes all that was acknowledged before the call.
    /// Shards without a leader are left out, but the directory must have one.
    ///
    /// It costs one message to each node, pauses nothing and wakes no idle group. If the positions are those of the last
    /// cut, nothing was written since. The heads are not consistent with each other, but `entries` can read up to them.
    package func heads() async throws(BackupSourceError) -> [ShardHead] {
        guard let result = await self.host.awaitOnLoop({ self.coordinator.survey($0) }) else { throw .cancelled }
        let heads = try result.get()
        self.leaders.withLock { leaders in for head in heads { leaders[head.shard] = head.leader } }
        return heads
    }

    /// A consistent cut that includes all that was acknowledged before the call. Writes pause for about one round trip.
    ///
    /// - Parameter excused: shards that the cut may lack.
    package func cut(excusing excused: Set<ShardID> = []) async throws(BackupSourceError) -> BackupCut {
        guard let result = await self.host.awaitOnLoop({ self.coordinator.cut(excusing: excused, $0) }) else {
            throw .cancelled
        }
        return try result.get()
    }

    // MARK: Entries

    /// The next committed entries after `after`, of all kinds and without a hole: about a megabyte, and none beyond
    /// `through`. Call it again from the last one. The result is empty only if `after` has reached `through`.
    ///
    /// - Parameter through: a head, or a mark of a cut.
    /// - Throws: `gap` if the shard needs a new base.
    package func entries(
        of shard: ShardID, after: BackupPosition, through: BackupPosition
    ) async throws(BackupSourceError) -> [Entry] {
        guard after.incarnation == through.incarnation else { throw .gap(shard) }
        guard after.index < through.index else { return [] }
        let range = EntryRange(shard: shard, after: after.index, through: through)
        var isTruncated = false
        var reasons: [String] = []
        for node in self.readingOrder(for: shard) {
            do {
                return try await self.call(node, within: Self.readTimeout) { try await $0.readEntries(range) }.entries
            } catch {
                guard !Task.isCancelled else { throw .cancelled }
                let fault = BackupReadFault(thrown: error)
                if fault == .truncated { isTruncated = true }
                if fault != .noReplica { reasons.append(Self.reason(error, at: node)) }
            }
        }
        if isTruncated { throw .gap(shard) }
        throw .unavailable(shard, reason: reasons.isEmpty ? "no replica is reachable" : reasons.joined(separator: "; "))
    }

    /// This node first, which saves the network. Then the leader, which is never behind.
    private func readingOrder(for shard: ShardID) -> [NodeID] {
        let leader = self.leaders.withLock { $0[shard] }
        let peers = self.links.peers
        return [self.host.node] + peers.filter { $0 == leader } + peers.filter { $0 != leader }
    }

    // MARK: Bases

    /// Has the shard's leader copy its current state to its disk. `read` the copy, and then `close` it.
    package func openBase(of shard: ShardID) async throws(BackupSourceError) -> BackupBase {
        if let leader = self.leaders.withLock({ $0[shard] }), let base = try await self.makeBase(of: shard, at: leader)
        {
            return base
        }
        guard let leader = try await self.heads().first(where: { $0.shard == shard })?.leader,
            let base = try await self.makeBase(of: shard, at: leader)
        else { throw .noLeader([shard]) }
        return base
    }

    /// - Returns: nil if the node is gone or no longer leads the shard.
    private func makeBase(of shard: ShardID, at node: NodeID) async throws(BackupSourceError) -> BackupBase? {
        do {
            return try await self.call(node, within: Self.baseTimeout) { try await $0.makeBase(shard) }
        } catch {
            if BackupReadFault(thrown: error) == .notLeader || error as? CallError == .unreachable { return nil }
            throw Self.failure(error, of: shard, at: node)
        }
    }

    /// A megabyte of the base from `offset` on, or all that is left. The result is empty only at the end.
    package func read(_ base: BackupBase, at offset: UInt64) async throws(BackupSourceError) -> [UInt8] {
        guard offset < base.file.bytes else { return [] }
        let range = BaseRange(base, at: offset)
        let piece: BasePiece
        do {
            piece = try await self.call(base.node, within: Self.pieceTimeout) { try await $0.readBase(range) }
        } catch {
            throw Self.failure(error, of: base.shard, at: base.node)
        }
        guard !piece.bytes.isEmpty else { throw Self.failure(BackupReadFault.baseGone, of: base.shard, at: base.node) }
        return piece.bytes
    }

    /// Removes the copy from its node's disk.
    package func close(_ base: BackupBase) async {
        // If this fails, the node removes the copy itself after ten minutes.
        try? await self.call(base.node, within: Self.readTimeout) { try await $0.dropBase(base) }
    }

    // MARK: Calls

    private func call<Answer: Sendable>(
        _ node: NodeID, within timeout: Duration, _ body: (PersistenceActor) async throws -> Answer
    ) async throws -> Answer {
        let actor = try PersistenceActor.of(node, in: self.links.system)
        return try await CallOptions.$timeout.withValue(timeout) { try await body(actor) }
    }

    private static func failure(_ error: any Error, of shard: ShardID, at node: NodeID) -> BackupSourceError {
        Task.isCancelled ? .cancelled : .unavailable(shard, reason: self.reason(error, at: node))
    }

    private static func reason(_ error: any Error, at node: NodeID) -> String {
        "node \(node.short): \(BackupReadFault(thrown: error)?.detail ?? "the call failed (\(error))")"
    }

    private struct Links: CutLinks {
        let system: ClusterActorSystem
        let connectedPeers: @Sendable () -> [NodeID]

        var peers: [NodeID] { self.connectedPeers() }

        /// Without a task, because writes are paused meanwhile. The coordinator's own limits are shorter than this one.
        func ask(_ request: CutRequest, of node: NodeID, completion: @escaping @Sendable (CutReport?) -> Void) {
            let address = ActorAddress(node: node, kind: .persistence)
            self.system.ask(.backupCut, at: address, request, timeout: .seconds(5)) { result in
                completion(try? CutReport(encoded: result.get()))
            }
        }
    }
}
