// What happens once a replica's file is known to be damaged: it hands over, and gets another file.

import ChatMachine
import ChatModel
import ClusterModel
import Logging
import NIOCore
import Placement
import Projections
import Raft

extension ReplicationHost {
    /// A damaged replica asks for a state every few seconds. After this long without a request it counts as whole.
    private static var damageHeardMillisecondsMax: UInt64 { 3_500 }
    private static var repairRetryMilliseconds: UInt64 { 10_000 }
    /// Damage that returns after so many salvages within an hour is in the rows that they copy.
    private static var salvagesMax: Int { 3 }

    /// Every operation on a projection reports its failure here. Errors other than damage are ignored.
    ///
    /// - Parameter generation: the replica's when the operation began.
    func noteFailure(_ error: ProjectionError, of replica: ShardReplica, _ generation: UInt64) {
        guard let detail = error.damage, replica.generation == generation, replica.damage == nil else { return }
        self.markDamaged(replica, DamageNote(detail))
    }

    func markDamaged(_ replica: ShardReplica, _ note: DamageNote) {
        guard !replica.isLeaving, !self.isStopped, replica.damage?.note.isDiverged != true else { return }
        self.logger.error(
            "A shard's file is damaged", metadata: ["shard": "\(replica.shard)", "reason": "\(note.detail)"])
        if replica.damage == nil { self.statistics.damageFound += 1 }
        replica.damage = ReplicaDamage(note: note, staleChannels: replica.damage?.staleChannels)
        if replica.scrub?.isRunning == true { replica.scrub?.phase = .foundDamage }
        self.store(note, of: replica.shard)
        if note.isDiverged, !replica.isSwitchingState { replica.awaitState() }
        // Not at once: the caller may be in the middle of a Raft step.
        self.loop.execute { [shard = replica.shard] in
            guard !self.isStopped, let replica = self.replicas[Int(shard.rawValue)], replica.damage != nil else {
                return
            }
            self.tickRepair(of: replica)
        }
    }

    private func store(_ note: DamageNote?, of shard: ShardID) {
        let store: any ShardStore = self.platform.shards
        self.run(on: self.writerPool, for: shard) { () throws(ProjectionError) in
            try store.setDamageNote(note, of: shard)
        } _: { result in
            guard case .failure(let error) = result else { return }
            self.logger.warning(
                "Cannot store a shard's damage note", metadata: ["shard": "\(shard)", "error": "\(error)"])
        }
    }

    /// Once a second, for a replica that is damaged or has no state.
    func tickRepair(of replica: ShardReplica) {
        guard !replica.isLeaving, !replica.isSwitchingState else { return }
        self.quiescence.wake(replica)
        self.askForState(of: replica)
        guard let damage = replica.damage else { return }
        // A transfer pauses writes, so it is not tried with a voter that is down.
        let active: [NodeID] = replica.raft.configuration.voters
            .filter { replica.raft.progress(of: $0.id)?.isActive == true }.map(\.node)
        if let heir = self.successor(of: replica, active.contains) { replica.step(.transferLeadership(to: heir.id)) }
        if case .due(let time) = damage.localRepair, time <= self.milliseconds, !damage.note.isDiverged,
            !self.mayHaveWholePeer(replica)
        {
            self.repairLocally(replica)
        }
    }

    /// Any member can send its state. The voters are always asked, because the request also tells them of the damage.
    private func askForState(of replica: ShardReplica) {
        let configuration: Configuration = replica.raft.configuration
        let others: [Replica] = configuration.members.filter { $0.node != self.node }
        guard !others.isEmpty else { return }
        replica.stateAsked += 1
        // A copy of a large file takes minutes, so the leader, which is known to run, gets that long.
        let leader: Replica? = others.first { $0 == replica.raft.leader && !self.isDamaged($0.id, of: replica) }
        let next: Replica? = replica.stateAsked > 2 ? others[(replica.stateAsked / 2) % others.count] : nil
        let source: Replica? = (replica.stateAsked / 600).isMultiple(of: 2) ? leader ?? next : next
        let isReceiving: Bool = self.snapshots.isReceiving(replica.shard)
        for other in others where other == source || configuration.isVoter(other.id) {
            // No replica has applied the highest index, so only one of them copies its file.
            let index: LogIndex = other == source && !isReceiving ? replica.raft.baseIndex : LogIndex(.max >> 1)
            self.post(
                .stateWanted(above: index), of: replica.shard, from: Replica(id: replica.raft.id, node: self.node),
                to: other)
        }
    }

    func isDamaged(_ peer: ReplicaID, of replica: ShardReplica) -> Bool {
        replica.damagedPeers[peer].map { self.milliseconds - $0 <= Self.damageHeardMillisecondsMax } ?? false
    }

    /// A voter that is down may be whole.
    func mayHaveWholePeer(_ replica: ShardReplica) -> Bool {
        replica.raft.configuration.voters.contains { $0.node != self.node && !self.isDamaged($0.id, of: replica) }
    }

    // MARK: Without a whole peer

    private func repairLocally(_ replica: ShardReplica) {
        guard replica.raft.baseIndex > .zero || replica.raft.isDamaged else {
            // The log still has every entry.
            return replica.replaceState(from: .salvage, at: .zero)
        }
        replica.salvagedAt.removeAll { self.milliseconds - $0 > 3_600_000 }
        guard replica.salvagedAt.count < Self.salvagesMax else {
            return self.giveUpRepair(of: replica, replica.damage?.note.detail ?? "")
        }
        replica.damage?.localRepair = .running
        let live: ShardMachine = replica.machine
        let (store, shard, generation) = (self.platform.shards, replica.shard, replica.generation)
        self.run(on: self.bulkPool, for: shard) { () throws(ProjectionError) in
            try store.salvage(shard, live: live)
        } _: { result in
            guard replica.generation == generation, replica.damage?.localRepair == .running else {
                return self.removeSalvaged(shard)
            }
            self.salvaged(result, of: replica)
        }
    }

    private func salvaged(_ result: Result<[HistoryGap], ProjectionError>, of replica: ShardReplica) {
        switch result {
        case .success(let gaps) where gaps.isEmpty || replica.awaitsState || replica.damage?.isWritable == false:
            replica.salvagedAt.append(self.milliseconds)
            replica.replaceState(from: .salvage, at: .zero)
        case .success(let gaps):
            // The damaged file still works, and the machine knows more than a file with gaps would tell it.
            self.removeSalvaged(replica.shard)
            self.giveUpRepair(of: replica, gaps.summary)
        case .failure(let error): self.repairFailed(error, of: replica)
        }
    }

    /// A full disk, for example, is no reason to give up.
    func repairFailed(_ error: ProjectionError, of replica: ShardReplica) {
        if let detail = error.damage { return self.giveUpRepair(of: replica, detail) }
        self.logger.error("Cannot repair a shard's file", metadata: ["shard": "\(replica.shard)", "error": "\(error)"])
        if replica.damage == nil { replica.damage = ReplicaDamage(note: DamageNote("its new file cannot be written")) }
        replica.damage?.localRepair = .due(self.milliseconds + Self.repairRetryMilliseconds)
    }

    private func removeSalvaged(_ shard: ShardID) {
        let store: any ShardStore = self.platform.shards
        self.run(on: self.bulkPool, for: shard) { () throws(ProjectionError) in
            try store.removeSalvaged(of: shard)
        } _: { result in
            guard case .failure(let error) = result else { return }
            self.logger.warning("Cannot remove a salvaged file", metadata: ["shard": "\(shard)", "error": "\(error)"])
        }
    }

    func giveUpRepair(of replica: ShardReplica, _ detail: String) {
        let note = DamageNote(detail)
        replica.damage = ReplicaDamage(note: note, localRepair: .failed, staleChannels: replica.damage?.staleChannels)
        self.store(note, of: replica.shard)
        let metadata: Logger.Metadata = ["shard": "\(replica.shard)", "reason": "\(detail)"]
        if replica.hasOtherVoters {
            // Another damaged replica may still repair itself, and then this one.
            self.logger.error("Cannot repair a shard's file alone; waiting for a whole replica", metadata: metadata)
        } else {
            self.logger.critical("No replica of a shard is whole; restore from a backup", metadata: metadata)
        }
    }

    /// The replica has a new file.
    func stateReplaced(of replica: ShardReplica) {
        replica.stateAsked = 0
        guard replica.damage != nil else { return }
        replica.damage = nil
        guard replica.gaps.isEmpty else { return self.giveUpRepair(of: replica, replica.gaps.summary) }
        self.statistics.projectionsRebuilt += 1
        self.logger.notice("Damaged shard file replaced", metadata: ["shard": "\(replica.shard)"])
        self.store(nil, of: replica.shard)
    }
}

extension ShardReplica {
    var isBeyondRepair: Bool {
        guard let damage = self.damage else { return false }
        return (damage.localRepair == .failed || damage.note.isDiverged) && !self.host.mayHaveWholePeer(self)
    }

    /// What a read that meets damage is told. Unless this is the last copy and beyond repair, a retry may succeed.
    var outcomeOfDamage: ReadOutcome { self.isBeyondRepair && !self.hasOtherVoters ? .damaged : .unavailable }

    /// The file refused these rows. They are in the log, from which its successor gets them.
    func stopProjecting(after channels: Set<ChannelID>, _ detail: String) {
        if self.damage == nil { self.host.markDamaged(self, DamageNote(detail)) }
        let known: Set<ChannelID> = self.damage?.staleChannels ?? []
        self.damage?.staleChannels = known.union(channels)
        // A salvage that was not worth its gaps is now.
        if self.damage?.localRepair == .failed { self.damage?.localRepair = .due(0) }
        self.discardRows()
        let waiters: [ProjectionWaiter] = self.projectionWaiters
        self.projectionWaiters = []
        for waiter in waiters { waiter.giveUp() }
    }

    func discardRows() {
        let channels: Set<ChannelID> = self.pendingRows.channels
        self.damage?.staleChannels?.formUnion(channels)
        self.dropRows()
    }

    /// The machine cannot be trusted. The replica keeps its log and vote, and serves nothing until a snapshot arrives.
    func awaitState() {
        self.standing = .awaitingState(above: self.raft.baseIndex)
        self.deferredThrough = max(self.deferredThrough, self.appliedIndex)
        self.generation += 1
        self.resetPaging()
        self.dropRows()
        self.failEverything()
        self.host.observer?.replicaDetached(self.shard)
    }

    /// A command about a gap could get another result than the one that was acknowledged, and all later events other
    /// numbers. The replica stops instead.
    func canDecide(_ entries: [Entry]) -> Bool {
        guard self.gaps.contains(where: { !$0.isExact }) else { return true }
        let isUndecidable: Bool = entries.contains { entry in
            guard case .command(let bytes) = entry.payload else { return false }
            var places = LoggedCommandPlaces(bytes)
            // `apply` reports a command that cannot be decoded.
            while let place = try? places.next(), let logged = try? LoggedCommand(encoded: Array(bytes[place])) {
                if self.gaps.concern(logged.command, in: self.machine) { return true }
            }
            return false
        }
        guard isUndecidable else { return true }
        self.awaitState()
        self.host.giveUpRepair(of: self, self.gaps.summary + "; the shard is offline, because its log changes them")
        return false
    }
}
