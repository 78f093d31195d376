// The replicas' part of a scrub. The leader's decisions are in `ScrubDuty`.

import ChatMachine
import ChatModel
import ClusterModel
import Logging
import NIOCore
import Projections
import Raft

/// One replica's scrub of its file.
struct ReplicaScrub {
    enum Phase {
        /// The file has not reached the scrub's index yet.
        case waiting
        case reading(any ProjectionScrub)
        case done([UInt8])
        case foundDamage
    }

    let index: LogIndex
    var phase: Phase = .waiting

    var isRunning: Bool {
        switch self.phase {
        case .waiting, .reading: true
        case .done, .foundDamage: false
        }
    }
}

/// Runs this node's scrubs one after another, within one budget, and collects the reports of the groups that it leads.
///
/// On the host's loop only. The host owns it: whatever calls it holds the host.
final class Scrubbing {
    private struct Heard {
        let index: LogIndex
        let report: ScrubReport
        let at: UInt64
    }

    private static let stepBytes: Int = 256 << 10
    private static let reportMillisecondsMax: UInt64 = 3_000

    private unowned(unsafe) let host: ReplicationHost
    /// Oldest first, since each holds a read transaction open until its turn has ended.
    private var queue: [ShardID] = []
    private var isStepping: Bool = false
    private var heard: [ShardID: [NodeID: Heard]] = [:]

    init(host: ReplicationHost) { self.host = host }

    // MARK: Each replica

    /// Called while the entry is applied.
    func applied(_ step: Scrub.Step, by replica: ShardReplica) {
        self.heard[replica.shard] = nil
        switch step {
        case .request: break
        case .begin:
            (replica.wantsScrub, replica.isScrubDue) = (false, false)
            replica.scrub = replica.damage == nil ? ReplicaScrub(index: replica.appliedIndex) : nil
        case .agree: replica.scrub = nil
        case .conflict:
            replica.scrub = nil
            replica.isConflictConfirmed = replica.damage == nil && replica.appliedIndex > replica.loadedIndex
        case .repair(let outliers):
            replica.scrub = nil
            guard outliers.contains(self.host.node) else { return }
            self.host.statistics.scrubMismatches += 1
            // After the entries that are being applied.
            self.host.loop.execute { [host = self.host, shard = replica.shard] in host.markDiverged(shard) }
        }
    }

    /// The file stands at the scrub's index, and the next write has not been submitted.
    func begin(_ replica: ShardReplica) {
        guard let index = replica.scrub?.index else { return }
        let (projection, generation) = (replica.projection, replica.generation)
        self.host.run(on: self.host.writerPool, for: replica.shard) { () throws(ProjectionError) in
            try projection.beginScrub()
        } _: { result in
            guard replica.scrub?.index == index, replica.generation == generation else { return }
            switch result {
            case .success(let scrub):
                replica.scrub?.phase = .reading(scrub)
                self.queue.append(replica.shard)
                self.step()
            case .failure(let error): self.failed(error, replica)
            }
        }
    }

    private func step() {
        guard !self.isStepping, !self.host.isStopped else { return }
        while let shard = self.queue.first {
            if let replica = self.host.replicas[Int(shard.rawValue)], case .reading(let scrub)? = replica.scrub?.phase {
                return self.step(scrub, of: replica)
            }
            self.queue.removeFirst()
        }
    }

    private func step(_ scrub: any ProjectionScrub, of replica: ShardReplica) {
        self.isStepping = true
        let pause = TimeAmount.microseconds(Int64(Self.stepBytes * 1_000_000 / self.host.settings.scrubBytesPerSecond))
        let next: NIODeadline = self.host.loop.now + pause
        self.host.run(on: self.host.bulkPool, for: replica.shard) { () throws(ProjectionError) in
            try scrub.step(bytes: Self.stepBytes)
        } _: { result in
            if case .reading(let current)? = replica.scrub?.phase, current === scrub {
                switch result {
                case .success(nil): break
                case .success(let digest?): replica.scrub?.phase = .done(digest)
                case .failure(let error): self.failed(error, replica)
                }
            }
            self.host.loop.scheduleTask(deadline: next) { [weak host = self.host] in
                host?.scrubbing.isStepping = false
                host?.scrubbing.step()
            }
        }
    }

    private func failed(_ error: ProjectionError, _ replica: ShardReplica) {
        guard error.isDamage else {
            // The leader finds no result here, and begins again.
            self.host.logger.warning("Scrub failed", metadata: ["shard": "\(replica.shard)", "error": "\(error)"])
            return replica.scrub = nil
        }
        self.host.statistics.scrubMismatches += 1
        replica.scrub?.phase = .foundDamage
        self.host.noteFailure(error, of: replica, replica.generation)
    }

    private func report(of replica: ShardReplica, on index: LogIndex) -> ScrubReport {
        guard replica.damage == nil else { return replica.isBeyondRepair && !replica.awaitsArchive ? .damaged : .busy }
        guard replica.isCurrent, replica.appliedIndex >= index else { return .busy }
        guard let scrub = replica.scrub, scrub.index == index else {
            return self.host.awaitsChecksums(replica) ? .busy : .idle
        }
        switch scrub.phase {
        case .waiting, .reading: return .running
        case .done(let digest): return .digest(digest)
        case .foundDamage: return .repaired
        }
    }

    func asked(about index: LogIndex, by message: HostMessage) {
        guard let replica = self.host.replicas[Int(message.shard.rawValue)], replica.raft.id == message.to.id else {
            return
        }
        self.host.post(
            .scrubReport(at: index, self.report(of: replica, on: index)), of: message.shard, from: message.to,
            to: message.from)
    }

    // MARK: The leader

    func received(_ report: ScrubReport, on index: LogIndex, by message: HostMessage) {
        self.heard[message.shard, default: [:]][message.from.node] = Heard(
            index: index, report: report, at: self.host.milliseconds)
    }

    /// Returns the recent reports, and asks for new ones.
    func poll(_ replica: ShardReplica) -> ScrubTally {
        let index: LogIndex = replica.machine.scrub.running?.index ?? .zero
        let own = Replica(id: replica.raft.id, node: self.host.node)
        var reports: [NodeID: ScrubReport] = [own.node: self.report(of: replica, on: index)]
        for member in replica.raft.configuration.members where member.node != own.node {
            self.host.post(.scrubAsked(at: index), of: replica.shard, from: own, to: member)
            guard let heard = self.heard[replica.shard]?[member.node], heard.index == index,
                self.host.milliseconds - heard.at <= Self.reportMillisecondsMax
            else { continue }
            reports[member.node] = heard.report
        }
        return ScrubTally(voters: replica.raft.configuration.voters.map(\.node), reports: reports)
    }
}

extension ReplicationHost {
    /// For a shard that is led here: the members' recent reports. Each call asks them again.
    package func pollScrub(of shard: ShardID) -> ScrubTally? {
        guard self.isLeader(of: shard), let replica = self.replicas[Int(shard.rawValue)] else { return nil }
        return self.scrubbing.poll(replica)
    }

    /// Whether the shard's file was converted, or a follower's state hash differs, since the last scrub began.
    package func wantsScrub(of shard: ShardID) -> Bool { self.replicas[Int(shard.rawValue)]?.wantsScrub ?? false }

    /// Whether the last scrub ended in a conflict whose cause may be gone.
    package func doubtsConflict(of shard: ShardID) -> Bool {
        guard let replica = self.replicas[Int(shard.rawValue)], replica.damage == nil else { return false }
        return !replica.isConflictConfirmed && replica.machine.scrub.last?.result == .conflict
    }

    /// Blocks for a `stat`.
    package func fileBytes(of shard: ShardID) -> UInt64 {
        self.replicas[Int(shard.rawValue)]?.projection.fileBytes ?? 0
    }

    package func countScrubConflict() { self.statistics.scrubMismatches += 1 }

    fileprivate func markDiverged(_ shard: ShardID) {
        guard let replica = self.replicas[Int(shard.rawValue)] else { return }
        self.markDamaged(replica, DamageNote("its content differs from the other replicas", isDiverged: true))
    }
}
