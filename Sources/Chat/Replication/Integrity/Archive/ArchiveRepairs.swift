// Repairs from the node's backup archive. An attempt runs beside the replica's other repairs, because an archive can be slow or
// down for hours. Its file ends the repair as a peer's snapshot does.

import ClusterModel
import Logging
import NIOCore
import Projections
import Raft
import WriteAheadLog

/// Rebuilds one shard at a time. On the host's loop only; the host owns it.
final class ArchiveRepairs {
    private struct Repair {
        weak var replica: ShardReplica?
        var schedule: ArchiveSchedule
        var result: (rebuild: ArchiveRebuild, built: ArchiveRebuild.Built)?
    }

    private struct Attempt {
        let rebuild: ArchiveRebuild
        let task: Task<Void, Never>
        let start: UInt64
    }

    private unowned(unsafe) let host: ReplicationHost
    private let archive: any RepairArchive
    private let folder: ShardFolder
    private var repairs: [ShardID: Repair] = [:]
    private var attempt: Attempt?
    /// When each shard got a rebuilt file in the last hour.
    private var installs: [ShardID: [UInt64]] = [:]
    /// Sole copies that the node would have refused at its start, had it no archive.
    private var unloadable: [ShardID: RefusedShard] = [:]

    init(_ archive: any RepairArchive, folder: ShardFolder, host: ReplicationHost) {
        self.archive = archive
        self.folder = folder
        self.host = host
    }

    // MARK: For the host

    /// The archive as a `RepairSource`.
    func outcome(for replica: ShardReplica) -> RepairOutcome {
        guard replica.mayUseArchive else { return .useless() }
        let isWorthWaiting: Bool = self.ask(for: replica)
        self.beginNextAttempt()
        return isWorthWaiting ? .waiting : .useless()
    }

    /// Whether the archive has not been ruled out.
    func mayHelp(_ replica: ShardReplica) -> Bool {
        replica.mayUseArchive && self.repairs[replica.shard]?.schedule.mayHelp != false
    }

    /// For the status. Nil until an attempt has failed.
    func problem(of shard: ShardID) -> String? {
        guard let failure = self.repairs[shard]?.schedule.failure else { return nil }
        let verdict: String =
            failure.isUnusable ? "the backup archive cannot repair it" : "the backup archive has not repaired it yet"
        return "\(verdict): \(failure.reason.prefix(400))"
    }

    /// A damaged shard gets no new base, so the entries that the archive lacks must stay.
    func logHold(of replica: ShardReplica) -> LogHold? {
        guard self.mayHelp(replica) else { return nil }
        return LogHold(after: replica.raft.baseIndex, nodeBytesMax: self.host.settings.retention.holdNodeBytes)
    }

    func refuseIfUnusable(_ shard: ShardID, as refusal: RefusedShard) { self.unloadable[shard] = refusal }

    /// Once a second.
    func tick() {
        for (shard, repair) in self.repairs where repair.replica?.mayUseArchive != true { self.forget(shard) }
        for case let replica? in self.host.replicas where replica.damage != nil || replica.awaitsState {
            self.tick(replica)
        }
        self.abandonStalledAttempt()
        self.beginNextAttempt()
    }

    func stop() { self.attempt.take()?.task.cancel() }

    // MARK: One replica

    private func tick(_ replica: ShardReplica) {
        guard !replica.isSwitchingState, !replica.isLeaving else { return }
        if replica.damage == nil, !self.host.mayHaveWholePeer(replica) {
            self.host.markDamaged(replica, DamageNote("its file is missing, or older than its log"))
        }
        guard replica.mayUseArchive, let schedule = replica.damage?.schedule else { return }
        if schedule.source == .peer { self.track(replica) }
        if schedule.isExhausted { _ = self.ask(for: replica) }
        self.installResult(in: replica)
        if schedule.isExhausted, !self.mayHelp(replica) { self.refuse(replica) }
    }

    private func track(_ replica: ShardReplica) {
        guard self.repairs[replica.shard]?.replica !== replica else { return }
        self.forget(replica.shard)
        self.repairs[replica.shard] = Repair(replica: replica, schedule: ArchiveSchedule(at: self.host.milliseconds))
    }

    private func ask(for replica: ShardReplica) -> Bool {
        self.track(replica)
        let now: UInt64 = self.host.milliseconds
        return self.repairs[replica.shard]?.schedule.ask(at: now) ?? false
    }

    private func forget(_ shard: ShardID) {
        if self.attempt?.rebuild.shard == shard { self.stop() }
        if let rebuild = self.repairs.removeValue(forKey: shard)?.result?.rebuild { Self.discard(rebuild) }
    }

    private static func discard(_ rebuild: ArchiveRebuild) { Task { await rebuild.removeFile() } }

    /// Waits for a running salvage, which has the damaged file open.
    private func installResult(in replica: ShardReplica) {
        let shard: ShardID = replica.shard
        guard let built = self.repairs[shard]?.result?.built, !replica.isRepairing else { return }
        guard built.incarnation == replica.raft.incarnation, built.index >= replica.raft.baseIndex else {
            return self.forget(shard)
        }
        self.repairs[shard] = nil
        self.unloadable[shard] = nil
        let now: UInt64 = self.host.milliseconds
        self.installs[shard] = (self.installs[shard] ?? []).filter { now - $0 < 3_600_000 } + [now]
        self.host.logger.notice(
            "Rebuilt a shard's file from the backup archive",
            metadata: ["shard": "\(shard)", "raft.index": "\(built.index)"])
        // The file may be ahead of what the core knows to be committed, and its machine needs the incarnation.
        for note in built.configurations { replica.configurations.committed(note.configuration, at: note.index) }
        replica.replaceState(from: .archive(built.file), at: built.index)
    }

    /// Only a refused shard lets an operator accept its loss.
    private func refuse(_ replica: ShardReplica) {
        let shard: ShardID = replica.shard
        // A replica that has never had a state has not voted or written since its log was recovered.
        guard !replica.isRepairing, let refusal = self.unloadable.removeValue(forKey: shard), replica.generation == 0,
            replica.raft.lastIndex == refusal.recovered.lastIndex, let problem = self.problem(of: shard)
        else { return }
        do throws(ProjectionError) {
            try replica.projection.close()
        } catch {
            return self.host.stop(.projection("shard \(shard): \(error)"))
        }
        self.forget(shard)
        replica.failEverything()
        self.host.replicas[Int(shard.rawValue)] = nil
        self.host.observer?.replicaDetached(shard)
        self.host.refuse(shard, refusal.recovered, refusal.state, "\(problem); \(refusal.description)")
    }

    // MARK: Attempts

    private func beginNextAttempt() {
        let now: UInt64 = self.host.milliseconds
        guard self.attempt == nil, !self.host.isStopped,
            let shard = self.repairs.filter({ self.isDue($0.value, at: now) })
                .min(by: { $0.value.schedule.dueAt < $1.value.schedule.dueAt })?.key
        else { return }
        if self.repairs[shard]?.schedule.failure == nil {
            self.host.logger.notice(
                "Rebuilding a shard's file from the backup archive", metadata: ["shard": "\(shard)"])
        }
        let host: ReplicationHost = self.host
        let archive: any RepairArchive = self.archive
        let rebuild = ArchiveRebuild(of: shard, in: self.folder, host: host)
        let task = Task<Void, Never> {
            let result: Result<ArchiveRebuild.Built, RebuildFailure> = await rebuild.run(from: archive)
            guard !Task.isCancelled else { return await rebuild.removeFile() }
            host.loop.execute { host.archiveRepairs?.ended(rebuild, result) }
        }
        self.attempt = Attempt(rebuild: rebuild, task: task, start: now)
    }

    private func isDue(_ repair: Repair, at now: UInt64) -> Bool {
        guard let replica = repair.replica, repair.result == nil, repair.schedule.dueAt <= now,
            !replica.isSwitchingState, !self.host.snapshots.isReceiving(replica.shard)
        else { return false }
        // A disk that damages each new file must not keep the node downloading.
        let recent: [UInt64] = self.installs[replica.shard] ?? []
        guard let last = recent.last else { return true }
        return now - last >= UInt64(2_000 * recent.count * recent.count)
    }

    /// A mount that hangs gives no error.
    private func abandonStalledAttempt() {
        guard let attempt = self.attempt, let schedule = self.repairs[attempt.rebuild.shard]?.schedule else { return }
        let limit: UInt64 = schedule.silenceMax(ofAttemptAt: attempt.start)
        guard attempt.rebuild.hasStalled(for: .milliseconds(limit)) else { return }
        self.stop()
        self.note(.postponed("it has not responded for \(limit / 1_000) seconds"), of: attempt)
    }

    private func ended(_ rebuild: ArchiveRebuild, _ result: Result<ArchiveRebuild.Built, RebuildFailure>) {
        guard let attempt = self.attempt, attempt.rebuild === rebuild else { return Self.discard(rebuild) }
        self.attempt = nil
        switch result {
        case .success(let built): self.repairs[rebuild.shard]?.result = (rebuild, built)
        case .failure(let failure): self.note(failure, of: attempt)
        }
    }

    private func note(_ failure: RebuildFailure, of attempt: Attempt) {
        let shard: ShardID = attempt.rebuild.shard
        guard var repair = self.repairs[shard] else { return }
        let before: RebuildFailure? = repair.schedule.failure
        repair.schedule.fail(failure, ofAttemptAt: attempt.start, at: self.host.milliseconds)
        self.repairs[shard] = repair
        let metadata: Logger.Metadata = ["shard": "\(shard)", "reason": "\(failure.reason)"]
        if !failure.isUnusable {
            self.host.logger.warning(
                "Cannot rebuild a shard's file from the backup archive yet; trying again", metadata: metadata)
        } else if before?.isUnusable != true {
            self.host.logger.error("The backup archive cannot repair a shard's file", metadata: metadata)
            // The other sources end with their advice, which was withheld so far.
            repair.replica?.damage?.schedule.reopen()
        }
    }
}

extension ReplicationHost {
    /// Lets damaged files be rebuilt from the node's backup. Call it before `start`.
    package func useForRepairs(_ archive: any RepairArchive) {
        guard let store = self.platform.shards as? DiskShardStore else {
            preconditionFailure("only files can be rebuilt from an archive")
        }
        self.archiveRepairs = ArchiveRepairs(archive, folder: store.folder, host: self)
    }
}

extension ShardReplica {
    /// The archive may still repair the file, so nobody is advised to restore or to give up history.
    var awaitsArchive: Bool { self.host.archiveRepairs?.mayHelp(self) ?? false }

    /// The archive's base may be a copy of a file that has diverged.
    fileprivate var mayUseArchive: Bool {
        guard let damage = self.damage else { return false }
        return !self.isLeaving && !damage.note.isDiverged && damage.givenUpAt == nil
    }
}
