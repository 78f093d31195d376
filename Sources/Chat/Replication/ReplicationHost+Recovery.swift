// Bringing replicas back: what the projection holds, then what the log adds to it.

import ChatMachine
import ClusterModel
import Logging
import NIOCore
import Placement
import Projections
import Raft
import Synchronization
import WriteAheadLog

/// A replica of which only its state is still to be read.
private struct KnownReplica: Sendable {
    let shard: ShardID
    let own: Replica
    let isAlone: Bool
    let recovered: WALRecovery.RecoveredShard
    let configurations: [(LogIndex, Configuration)]
}

extension ReplicationHost {
    /// On the loop, before the first tick.
    func bringBack(_ recovery: WALRecovery, founding: Bool) -> Result<Void, ReplicationFailure> {
        for corruption in recovery.corruptions {
            self.logger.error("The write-ahead log is damaged", metadata: ["wal.corruption": "\(corruption)"])
        }
        do throws(ReplicationFailure) {
            var known: [KnownReplica] = []
            for (shard, recovered) in recovery.shards.sorted(by: { $0.key < $1.key }) {
                guard self.shardMap.contains(shard) else { throw .foreignShard(shard) }
                if let replica = try self.recognise(shard, recovered) { known.append(replica) }
            }
            try self.bringBack(known)
            // An existing directory says for itself which version is active.
            if founding, known.isEmpty, self.settings.foundsWithChecksums {
                self.makesChecksums.store(true, ordering: .relaxed)
            }
            if founding { try self.found(Array(self.shardMap.shardsAndDirectory).filter { self.isUnknown($0) }) }
            return .success(())
        } catch {
            return .failure(error)
        }
    }

    /// The disk has nothing to say of this shard.
    private func isUnknown(_ shard: ShardID) -> Bool {
        self.replicas[Int(shard.rawValue)] == nil && self.dormant[shard] == nil && self.refused[shard] == nil
            && self.tombstones[shard] == nil && !self.nameless.contains(shard)
    }

    /// - Returns: nil when there is nothing to read of it.
    private func recognise(
        _ shard: ShardID, _ recovered: WALRecovery.RecoveredShard
    ) throws(ReplicationFailure) -> KnownReplica? {
        if !recovered.tombstone.isEmpty {
            do throws(WireError) {
                self.bury(shard, try ReplicaTombstone(encoded: recovered.tombstone))
            } catch {
                throw .unknownCommand(shard: shard, index: recovered.firstIndex, error)
            }
        }
        guard !recovered.isRemoved else {
            try self.clearAway(shard)
            return nil
        }
        let configurations = try Self.configurations(in: recovered, of: shard)
        // Which replica this is, the newest configuration that names this node says. A learner that never
        // received it waits for the leader's next message, which is addressed to its id.
        let own = configurations.reversed().lazy.compactMap { $0.1.member(on: self.node) }.first
        let isAlone = configurations.last.map { $0.1.isOnlyVoter(self.node) } ?? false
        switch recovered.condition {
        case .damaged(let damage) where isAlone:
            self.refuse(shard, recovered, .lostLogEntries, Self.reason(damage, recovered))
        case .damaged(.hardStateLost): self.giveUp(shard, own?.id, recovered)
        case .sound, .damaged(.entriesLost):
            if let own {
                return KnownReplica(
                    shard: shard, own: own, isAlone: isAlone, recovered: recovered, configurations: configurations)
            }
            self.dormant[shard] = recovered
        }
        return nil
    }

    private func bringBack(_ known: [KnownReplica]) throws(ReplicationFailure) {
        let log = self.currentLog
        let disks = try self.readDisks(of: known) { replica throws(ReplicationFailure) in
            try self.readDisk(of: replica.shard, replica.recovered, replica.configurations, log)
        }
        for (replica, disk) in zip(known, disks) { try self.bringBack(replica, disk) }
    }

    /// States are what a start takes its time for: they are read, or made, on all processors.
    private func readDisks<Subject: Sendable>(
        of subjects: [Subject], _ read: @Sendable (Subject) throws(ReplicationFailure) -> ReplicaDisk
    ) throws(ReplicationFailure) -> [ReplicaDisk] {
        let results = Mutex([Result<ReplicaDisk, ReplicationFailure>?](repeating: nil, count: subjects.count))
        self.platform.forEach(below: subjects.count) { number in
            let disk = Result { () throws(ReplicationFailure) in try read(subjects[number]) }
            results.withLock { $0[number] = disk }
        }
        var disks: [ReplicaDisk] = []
        for case let result? in results.withLock({ $0 }) { disks.append(try result.get()) }
        return disks
    }

    private func bringBack(_ replica: KnownReplica, _ disk: ReplicaDisk) throws(ReplicationFailure) {
        let shard = replica.shard
        if disk.isStateLost, replica.isAlone, !disk.mayBeRepaired {
            let reason: String =
                (disk.damage.map { "its file is damaged (\($0.detail))" } ?? "its projection is lost")
                + ", its log starts after index \(disk.baseIndex), and no other replica exists; restore from a backup"
            guard let repairs = self.archiveRepairs, disk.damage?.isDiverged != true else {
                do throws(ProjectionError) {
                    try disk.projection.close()
                } catch {
                    throw .projection("shard \(shard): \(error)")
                }
                return self.refuse(shard, replica.recovered, .refusedFile, reason)
            }
            repairs.refuseIfUnusable(
                shard, as: RefusedShard(description: reason, recovered: replica.recovered, state: .refusedFile))
        }
        self.install(replica.own.id, of: shard, disk, disk.log(of: replica.recovered, replica.configurations))
    }

    private static func reason(_ damage: WALDamage, _ recovered: WALRecovery.RecoveredShard) -> String {
        let range =
            "entries after index \(recovered.lastIndex)"
            + (recovered.lostThrough.map { ", up to \($0)," } ?? "") + " are corrupt in the log"
        return damage == .entriesLost
            ? "\(range) and no other replica has them"
            : "\(range), as are the term and vote, and no other replica has them"
    }

    /// A replica whose vote is lost never speaks again. Its leader learns so when it calls.
    private func giveUp(_ shard: ShardID, _ id: ReplicaID?, _ recovered: WALRecovery.RecoveredShard) {
        self.logger.error(
            "Dropping a replica that lost its Raft vote record",
            metadata: ["shard": "\(shard)", "raft.replica": "\(id.map { "\($0)" } ?? "unknown")"])
        guard let id else {
            self.nameless.insert(shard)
            return
        }
        let incarnation = (try? Self.configurations(in: recovered, of: shard))?.last?.1.incarnation
        self.bury(shard, ReplicaTombstone(incarnation: incarnation ?? .founding, replica: id))
        self.enqueue(
            WALAppend(shard: shard, ticket: ShardReplica.removalTicket, removal: self.tombstones[shard]?.encoded))
    }

    /// What a deleted replica may have left.
    private func clearAway(_ shard: ShardID) throws(ReplicationFailure) {
        do throws(ProjectionError) {
            try self.platform.shards.removeAll(of: shard)
        } catch {
            throw .projection("shard \(shard): \(error)")
        }
    }

    /// The one in force at the log's base, then those in the log, oldest first.
    static func configurations(
        in recovered: WALRecovery.RecoveredShard, of shard: ShardID
    ) throws(ReplicationFailure) -> [(LogIndex, Configuration)] {
        var index = recovered.firstIndex.previous()
        do throws(WireError) {
            var configurations: [(LogIndex, Configuration)] = []
            if !recovered.note.isEmpty {
                let note = try LogNote(encoded: recovered.note)
                configurations.append((note.index, note.configuration))
            }
            for entry in recovered.configurationEntries {
                index = entry.index
                if case .configuration(let configuration) = try entry.entry().payload {
                    configurations.append((entry.index, configuration))
                }
            }
            return configurations
        } catch {
            throw .unknownCommand(shard: shard, index: index, error)
        }
    }

    private func found(_ shards: [ShardID]) throws(ReplicationFailure) {
        let log = self.currentLog
        let disks = try self.readDisks(of: shards) { shard throws(ReplicationFailure) in
            try self.readDisk(of: shard, nil, [], log)
        }
        for (shard, disk) in zip(shards, disks) { self.found(shard, disk) }
    }

    /// The first replica of a group that this node founds.
    func found(_ shard: ShardID, _ disk: ReplicaDisk, in incarnation: GroupIncarnation = .founding) {
        var configuration = Configuration.founding(self.node, epoch: .zero)
        configuration.incarnation = incarnation
        let founding = RecoveredLog.founding(configuration)
        self.install(ReplicaID(1), of: shard, disk, founding)
        // Ticket 0 comes before every mark of the core: the log takes one shard's records in order.
        self.enqueue(
            WALAppend(
                shard: shard, ticket: 0,
                hardState: WALHardState(term: founding.hardState.term, votedFor: nil, commitIndex: .zero),
                entries: founding.tail.map(WALEntry.init)))
    }

    private func install(_ id: ReplicaID, of shard: ShardID, _ disk: ReplicaDisk, _ log: RecoveredLog) {
        if disk.wasRebuilt { self.statistics.projectionsRebuilt += 1 }
        self.replicas[Int(shard.rawValue)] = ShardReplica(
            shard: shard, host: self,
            raft: RaftReplica(
                id: id, node: self.node, settings: self.settings.raft, recovered: log, seed: self.seed(of: shard)),
            disk: disk)
        if let replica = self.replicas[Int(shard.rawValue)], let note = disk.damage {
            self.markDamaged(replica, note)
        }
        if shard == .directory { self.directoryMachineChanged() }
    }

    /// The replica that a message is for. An unknown group is one that this node has just been given; a
    /// higher replica id is this node, given the group again: the same disk, so the same log goes on.
    func replica(for item: RaftBatch.ShardMessage) -> ShardReplica? {
        let message = item.message
        guard self.refused[item.shard] == nil, !self.isBuried(message, of: item.shard) else { return nil }
        guard let replica = self.replicas[Int(item.shard.rawValue)] else {
            self.add(message.to.id, of: item.shard)
            return nil
        }
        guard !replica.isLeaving else { return nil }
        if message.to.id > replica.raft.id,
            replica.raft.readmit(as: message.to.id, incarnation: message.incarnation)
        {
            self.leaderHeard(by: replica)
            self.logger.info(
                "Replica readmitted to its Raft group",
                metadata: ["shard": "\(replica.shard)", "raft.replica": "\(message.to.id)"])
        }
        return replica
    }

    /// Reads the disk elsewhere and installs the replica when that is done. What arrives for it meanwhile is
    /// lost, as on a network; the leader asks again.
    private func add(_ id: ReplicaID, of shard: ShardID) {
        guard self.opening.insert(shard).inserted else { return }
        let recovered = self.dormant.removeValue(forKey: shard)
        let log = self.currentLog
        self.writerPool.submit(in: .file(shard)) {
            do throws(ReplicationFailure) {
                let configurations = try recovered.map { recovered throws(ReplicationFailure) in
                    try Self.configurations(in: recovered, of: shard)
                }
                let disk = try self.readDisk(of: shard, recovered, configurations ?? [], log)
                self.loop.execute {
                    self.opening.remove(shard)
                    guard !self.isStopped else { return }
                    self.install(id, of: shard, disk, disk.log(of: recovered, configurations ?? []))
                    self.logger.debug("Replica added", metadata: ["shard": "\(shard)", "raft.replica": "\(id)"])
                }
            } catch {
                self.failedToOpen(shard, error) { self.dormant[shard] = recovered }
            }
        }
    }

    /// Any thread. A full disk does not stop the node: after a second, whoever asked for the replica may ask again.
    ///
    /// - Parameter undo: runs on the loop, and restores what the next attempt needs.
    func failedToOpen(_ shard: ShardID, _ failure: ReplicationFailure, undo: @escaping @Sendable () -> Void = {}) {
        guard case .diskFull = failure else { return self.stop(failure) }
        self.loop.execute {
            guard !self.isStopped else { return }
            self.disk.projectionFoundNoRoom(at: self.milliseconds)
            self.loop.scheduleTask(in: .seconds(1)) {
                self.opening.remove(shard)
                undo()
            }
        }
    }

    /// A refused shard, by an operator's word: what the projection holds and the log adds to it is all there is.
    func resumeWithLoss(_ shard: ShardID, _ recovered: WALRecovery.RecoveredShard, at now: Timestamp) {
        guard self.opening.insert(shard).inserted else { return }
        let log = self.currentLog
        self.writerPool.submit(in: .file(shard)) {
            do throws(ReplicationFailure) {
                let configurations = try Self.configurations(in: recovered, of: shard)
                let disk = try self.readDisk(of: shard, recovered, configurations, log, acceptsLoss: true)
                self.loop.execute {
                    self.opening.remove(shard)
                    guard !self.isStopped, let configuration = configurations.last?.1,
                        let own = configuration.member(on: self.node)
                    else { return }
                    if disk.wasEmptied {
                        self.emptied.insert(shard)
                        self.logger.critical("Shard starts empty", metadata: ["shard": "\(shard)"])
                    }
                    let log = self.logAfterLoss(shard, disk, recovered, configurations)
                    self.install(own.id, of: shard, disk, log)
                    self.turn.repaired.append(shard)
                    // Indices are given again that others have heard of.
                    _ = self.forceQuorum([shard], at: now)
                    self.scheduleFlush()
                }
            } catch {
                let reason: String = "the disk is full; free space, then accept the loss again"
                self.failedToOpen(shard, error) { self.refuse(shard, recovered, .unknown, reason) }
            }
        }
    }

    /// Where the projection holds more than the log, or the log no longer reaches back to it, the log begins anew at
    /// the projection's place.
    private func logAfterLoss(
        _ shard: ShardID, _ disk: ReplicaDisk, _ recovered: WALRecovery.RecoveredShard,
        _ configurations: [(LogIndex, Configuration)]
    ) -> RecoveredLog {
        var log = disk.log(of: recovered, configurations)
        log.isDamaged = false
        guard disk.baseIndex == disk.appliedIndex, disk.baseIndex != recovered.firstIndex.previous(),
            let last = configurations.last
        else { return log }
        let term = max(log.hardState.term, recovered.lastTerm)
        log.hardState.term = term
        log.baseTerm = term
        log.termRuns = []
        log.configurations = [(disk.baseIndex, last.1)]
        self.enqueue(
            WALAppend(
                shard: shard, ticket: 0, hardState: WALHardState(log.hardState),
                restart: WALLogStart(
                    index: disk.baseIndex, term: term,
                    note: LogNote(index: disk.baseIndex, configuration: last.1).encoded)))
        return log
    }

    private func seed(of shard: ShardID) -> UInt64 {
        StableHash.combined(self.node.low ^ UInt64(shard.rawValue), self.platform.chance())
    }
}

extension Configuration {
    /// Nobody else's vote counts.
    func isOnlyVoter(_ node: NodeID) -> Bool {
        !self.voters.isEmpty && self.voters.allSatisfy { $0.node == node }
            && self.outgoing.allSatisfy { $0.node == node }
    }
}
