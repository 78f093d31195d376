// What an operator does to this node's replicas after a majority was lost. All of it on the loop.

import ChatMachine
import ClusterModel
import Logging
import NIOCore
import Placement
import Projections
import Raft
import WriteAheadLog

extension ReplicationHost {
    /// What `RecoveryPlan` needs to know of this node. nil until the replicas have been read from the disk.
    package var replicaReports: [ReplicaReport]? {
        guard self.isRunning, !self.isStopped else { return nil }
        return self.replicas.compactMap { $0 }.filter { !$0.isLeaving }.map { replica in
            ReplicaReport(
                shard: replica.shard, replica: Replica(id: replica.raft.id, node: self.node),
                lastTerm: replica.raft.lastTerm, lastIndex: replica.raft.lastIndex,
                configuration: replica.raft.configuration, condition: replica.condition,
                isLeading: replica.raft.hasStartedTerm && replica.isCurrent, appliedAt: replica.machine.clock)
        }
    }

    /// Makes this node's replicas their groups' only voters, in a higher incarnation, with everything in their logs.
    /// `RecoveryPlan` says where that does no harm.
    ///
    /// - Parameter now: by the wall clock.
    /// - Returns: the shards that were forced, and their new incarnation.
    package func forceQuorum(_ shards: [ShardID], at now: Timestamp) -> [ShardID: GroupIncarnation] {
        var forced: [ShardID: GroupIncarnation] = [:]
        for shard in shards where self.shardMap.contains(shard) {
            guard let replica = self.replicas[Int(shard.rawValue)], !replica.isDetached else { continue }
            let incarnation = replica.raft.incarnation.next(at: now)
            replica.step(.forceQuorum(incarnation))
            guard replica.raft.incarnation == incarnation else { continue }
            // It may have been asking whether it is still a member.
            self.leaderHeard(by: replica)
            forced[shard] = incarnation
            self.logger.critical(
                "An operator made this replica the only voter of its group",
                metadata: ["shard": "\(shard)", "raft.incarnation": "\(incarnation)"])
        }
        self.scheduleFlush()
        return forced
    }

    /// Deletes this node's replica if its group now goes on in a higher incarnation. Otherwise it would serve its old
    /// events until the new leader happens to contact it.
    package func dropReplica(of shard: ShardID, below incarnation: GroupIncarnation) {
        guard self.shardMap.contains(shard), let replica = self.replicas[Int(shard.rawValue)],
            replica.raft.incarnation < incarnation
        else { return }
        self.superseded(replica, by: incarnation)
    }

    /// Founds a group again, empty, with this node as its only voter. A leftover replica is deleted first, so call
    /// this until the group has a leader.
    package func recreate(_ shard: ShardID, in incarnation: GroupIncarnation) {
        guard self.shardMap.contains(shard), shard != .directory, self.refused[shard] == nil else { return }
        guard self.replicas[Int(shard.rawValue)] == nil else { return self.dropReplica(of: shard, below: incarnation) }
        guard self.opening.insert(shard).inserted else { return }
        if self.dormant.removeValue(forKey: shard) != nil || self.nameless.remove(shard) != nil {
            self.eraseLog(of: shard)
        }
        let (log, store) = (self.currentLog, self.platform.shards)
        self.writerPool.submit(in: .file(shard)) {
            do throws(ReplicationFailure) {
                do throws(ProjectionError) {
                    try store.removeAll(of: shard)
                } catch {
                    throw ReplicationFailure(error, of: shard)
                }
                let disk = try self.readDisk(of: shard, nil, [], log)
                self.loop.execute {
                    self.opening.remove(shard)
                    guard !self.isStopped else { return }
                    self.found(shard, disk, in: incarnation)
                    self.logger.critical(
                        "An operator recreated this shard empty",
                        metadata: ["shard": "\(shard)", "raft.incarnation": "\(incarnation)"])
                }
            } catch {
                self.failedToOpen(shard, error)
            }
        }
    }

    /// For a log that no replica has been started from.
    private func eraseLog(of shard: ShardID) {
        self.bury(shard, ReplicaTombstone(incarnation: .founding, replica: ReplicaID(0)))
        self.enqueue(
            WALAppend(shard: shard, ticket: ShardReplica.removalTicket, removal: self.tombstones[shard]?.encoded))
    }
}

extension ShardReplica {
    fileprivate var condition: ReplicaReport.Condition {
        if self.isDetached { return .removed }
        if self.awaitsState { return .stateLost }
        if self.raft.isDamaged { return .logDamaged }
        return self.damage == nil ? .sound : .fileDamaged
    }
}
