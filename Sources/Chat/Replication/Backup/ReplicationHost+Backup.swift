// What a backup reads from a node: committed entries, and copies of projections. Call all of it on the host's loop.

import ClusterModel
import Logging
import Placement
import Projections
import Raft

/// The base of a shard that is on this node's disk, or is being made. There is one at most.
struct BaseOnDisk {
    let id: UInt64
    /// By the loop's clock. Nil while it is being made.
    var usedAt: UInt64?
}

extension ReplicationHost {
    /// A base is removed when nobody has read it for this long. It may hold texts that have been erased since.
    private static var baseIdleMillisecondsMax: UInt64 { 10 * 60 * 1_000 }

    package func readEntries(_ range: EntryRange, _ complete: @escaping (Result<EntryPage, BackupReadFault>) -> Void) {
        guard let replica = self.backupReplica(of: range.shard) else { return complete(.failure(.noReplica)) }
        let last = min(range.through.index, replica.syncedIndex)
        // Within one incarnation, all replicas have the same committed entries.
        guard replica.raft.incarnation == range.through.incarnation, replica.appliedIndex >= range.through.index,
            last > range.after
        else {
            return complete(.failure(replica.raft.incarnation > range.through.incarnation ? .truncated : .behind))
        }
        guard range.after >= replica.raft.baseIndex else { return complete(.failure(.truncated)) }
        let end = min(last, LogIndex(range.after.rawValue + EntryPage.countMax)).next()
        self.readLog(range.shard, from: range.after.next(), to: end, bytesMax: EntryPage.bytesMax) { entries in
            // The log may belong to a new replica by now.
            guard self.backupReplica(of: range.shard) === replica else { return complete(.failure(.noReplica)) }
            guard entries.isEmpty else { return complete(.success(EntryPage(entries: entries))) }
            complete(.failure(range.after < replica.raft.baseIndex ? .truncated : .failed))
        }
    }

    /// Replaces the shard's previous base. Only the leader makes one, since a follower's state may be of any age.
    package func makeBase(of shard: ShardID, _ complete: @escaping (Result<BackupBase, BackupReadFault>) -> Void) {
        guard self.backupReplica(of: shard) != nil, let replica = self.establishedLeader(of: shard) else {
            return complete(.failure(.notLeader))
        }
        guard self.diskState != .full else { return complete(.failure(.diskFull)) }
        // A damaged leader is about to hand over.
        guard replica.damage == nil else { return complete(.failure(replica.isBeyondRepair ? .failed : .notLeader)) }
        // The leader has applied the entry that began its incarnation.
        let incarnation = replica.raft.incarnation
        replica.whenProjected(replica.appliedIndex, orElse: { complete(.failure(.noReplica)) }) {
            let (store, projection, id) = (self.platform.shards, replica.projection, self.platform.chance())
            let generation = replica.generation
            self.bases[shard] = BaseOnDisk(id: id)
            self.copyFile(on: self.copyPool) { () throws(ProjectionError) in
                try store.makeBase(of: shard, from: projection)
            } _: { result in
                guard self.bases[shard]?.id == id else { return complete(.failure(.baseGone)) }
                switch result {
                case .success(let file) where replica.configurations.incarnation(at: file.appliedIndex) == incarnation:
                    self.bases[shard]?.usedAt = self.milliseconds
                    complete(
                        .success(
                            BackupBase(shard: shard, node: self.node, id: id, file: file, incarnation: incarnation)))
                case .success:
                    self.removeBase(of: shard)
                    complete(.failure(.baseGone))
                case .failure(let error):
                    self.removeBase(of: shard)
                    self.noteFailure(error, of: replica, generation)
                    complete(.failure(self.fault(error, of: shard)))
                }
            }
        }
    }

    package func readBase(_ range: BaseRange, _ complete: @escaping (Result<BasePiece, BackupReadFault>) -> Void) {
        let (shard, length, store) = (range.base.shard, range.base.file.bytes, self.platform.shards)
        guard self.bases[shard]?.id == range.base.id, !self.isStopped else { return complete(.failure(.baseGone)) }
        self.bases[shard]?.usedAt = self.milliseconds
        let count = Int(min(length - min(range.offset, length), UInt64(BasePiece.bytesMax)))
        // The copy pool keeps the order, so a later base cannot replace the file first.
        self.run(on: self.copyPool) { () throws(ProjectionError) in
            try store.readBase(of: shard, at: range.offset, count: count)
        } _: { result in
            complete(result.map(BasePiece.init).mapError { self.fault($0, of: shard) })
        }
    }

    package func dropBase(_ base: BackupBase) {
        if self.bases[base.shard]?.id == base.id, !self.isStopped { self.removeBase(of: base.shard) }
    }

    /// For readers that crashed or lost their connection.
    func dropIdleBases() {
        for (shard, base) in self.bases.sorted(by: { $0.key < $1.key }) {
            guard let usedAt = base.usedAt, self.milliseconds - usedAt > Self.baseIdleMillisecondsMax else { continue }
            self.removeBase(of: shard)
        }
    }

    private func removeBase(of shard: ShardID) {
        let store = self.platform.shards
        self.bases[shard] = nil
        self.run(on: self.copyPool) { () throws(ProjectionError) in
            try store.removeBase(of: shard)
        } _: { result in
            if case .failure(let error) = result { _ = self.fault(error, of: shard) }
        }
    }

    private func backupReplica(of shard: ShardID) -> ShardReplica? {
        guard self.isRunning, !self.isStopped, self.shardMap.contains(shard), self.holdsReplica(of: shard),
            let replica = self.replicas[Int(shard.rawValue)], !replica.isLeaving
        else { return nil }
        return replica
    }

    /// Logs the cause, which the caller on another node does not get.
    private func fault(_ error: ProjectionError, of shard: ShardID) -> BackupReadFault {
        if case .closed = error { return .noReplica }
        self.logger.warning("Cannot copy a shard for the backup", metadata: ["shard": "\(shard)", "error": "\(error)"])
        return if case .diskFull = error { .diskFull } else { .failed }
    }
}
