import ChatMachine
import ChatModel
import ClusterModel
import Projections
import Raft

/// What one node knows about the soundness of its replica of a shard. Travels between nodes for the cluster's status.
package struct ReplicaIntegrity: Hashable, Sendable {
    package let shard: ShardID
    package let appliedIndex: LogIndex
    package let scrub: ScrubState
    package let hasChecksums: Bool
    package let isIndexMigrating: Bool
    /// Nil unless the replica is damaged.
    package let damage: String?
    /// Nil also if an older node has sent only `damage`.
    package var state: DamageState?
}

extension ReplicaIntegrity: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.shard)
        writer.write(self.appliedIndex)
        writer.write(self.scrub)
        writer.write(self.hasChecksums)
        writer.write(self.isIndexMigrating)
        writer.write(Array((self.damage ?? "").utf8.prefix(2_000)))
    }

    package init(from reader: inout ByteReader) throws(WireError) {
        (self.shard, self.appliedIndex, self.scrub) = (try reader.read(), try reader.read(), try reader.read())
        self.hasChecksums = try reader.read(Bool.self)
        self.isIndexMigrating = try reader.read(Bool.self)
        let damage: [UInt8] = try reader.readBytes(max: 2_000)
        self.damage = damage.isEmpty ? nil : String(decoding: damage, as: UTF8.self)
    }
}

extension ShardReplica {
    fileprivate var damageState: DamageState? {
        guard self.damage != nil else { return self.raft.isDamaged ? .lostLogEntries : nil }
        if self.awaitsArchive, self.host.archiveRepairs?.problem(of: self.shard) != nil { return .waitingForArchive }
        if self.mayBeRepaired { return .repairing }
        guard self.lostHistory != nil else { return .lostState }
        return self.awaitsState ? .stoppedAtLostHistory : .lostHistory
    }

    /// Older nodes and clients choose their advice by the last clause.
    fileprivate var damageReport: String? {
        guard let damage = self.damage else { return nil }
        var clauses: [String] = [damage.note.detail]
        if let problem = self.host.archiveRepairs?.problem(of: self.shard) { clauses.append(problem) }
        if self.awaitsState {
            clauses.append("the replica is stopped")
        } else if !damage.isWritable {
            clauses.append("the file refuses writes")
        }
        if self.mayBeRepaired {
            clauses.append("a repair is in progress")
        } else if self.lostHistory != nil {
            clauses.append("this history can be given up")
        }
        return clauses.joined(separator: "; ")
    }
}

extension ReplicationHost {
    /// On the loop. Includes the shards that are refused here.
    package var integrity: [ReplicaIntegrity] {
        let held: [ReplicaIntegrity] = self.replicas.compactMap { $0 }.filter { !$0.isDetached }.map { replica in
            let lost: String? = replica.raft.isDamaged ? "its log has lost entries" : nil
            return ReplicaIntegrity(
                shard: replica.shard, appliedIndex: replica.appliedIndex, scrub: replica.machine.scrub,
                hasChecksums: replica.projection.hasChecksums,
                isIndexMigrating: replica.projection.indexLag.rowsToMigrate > 0,
                damage: replica.damageReport ?? lost, state: replica.damageState)
        }
        return held
            + self.refused.sorted { $0.key < $1.key }.map { shard, refused in
                ReplicaIntegrity(
                    shard: shard, appliedIndex: .zero, scrub: ScrubState(), hasChecksums: false,
                    isIndexMigrating: false,
                    damage: refused.description, state: refused.state)
            }
    }

    /// Whether a read that has failed here should go to the leader instead.
    package func isImpaired(_ shard: ShardID) -> Bool {
        let replica: ShardReplica? = self.replicas[Int(shard.rawValue)]
        return self.disk.state == .stalled || replica?.damage != nil || replica?.fileWatch.isSlow == true
    }

    /// Replicas whose file still lacks page checksums.
    package var uncheckedFileCount: Int {
        self.replicas.count { $0.map { $0.isCurrent && !$0.projection.hasChecksums } ?? false }
    }
}
