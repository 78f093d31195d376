import ChatMachine
import ClusterModel
import NIOCore
import Placement
import Raft

/// A node's part in a cut: it reports on its replicas, and pauses their proposals for a moment.
///
/// Nothing here steps a Raft core, so quiet groups stay quiet. On the host's loop only. The host owns it.
final class CutHold {
    private struct Round {
        let id: UInt64
        /// As reported for `hold`. A leader that can no longer be part of the cut is removed.
        var leaders: [ShardID: CutReport.Leader]
        /// Set by the release, whose answer waits for the state hashes.
        var release: (votes: [CutReport.Vote], complete: (CutReport) -> Void)?
    }

    /// The longest pause that a coordinator can ask for.
    static let holdMillisecondsMax: UInt32 = 1_000
    /// How long a release waits for the reported entries to commit.
    static let commitMillisecondsMax: Int64 = 2_000

    private unowned(unsafe) let host: ReplicationHost
    private var round: Round?
    private var timer: Scheduled<Void>?

    init(host: ReplicationHost) { self.host = host }

    func serve(_ request: CutRequest, _ complete: @escaping (CutReport) -> Void) {
        switch request {
        case .survey: complete(CutReport(votes: self.votes(), leaders: self.leaders(at: \.commitIndex)))
        case .hold(let id, let milliseconds): complete(self.hold(id, for: milliseconds))
        case .release(let id): self.release(id, complete)
        }
    }

    /// The entry at `replica.cutIndex` has just been applied.
    func applied(_ entry: Entry, by replica: ShardReplica) {
        replica.cutIndex = .zero
        guard let round = self.round, var leader = round.leaders[replica.shard] else { return }
        leader.stateHash = replica.machine.stateHash
        // Another leader's entry may have replaced the reported one.
        let isSame = entry.term == leader.term && replica.machine.incarnation == leader.configuration.incarnation
        self.round?.leaders[replica.shard] = isSame ? leader : nil
        // The replica is in the middle of a run of entries.
        if round.release != nil { self.after(milliseconds: 0) { $0.answerIfSettled() } }
    }

    private func hold(_ id: UInt64, for milliseconds: UInt32) -> CutReport {
        self.endRound()
        let leaders = self.leaders(at: \.lastIndex)
        for leader in leaders where leader.stateHash == nil { self.replica(of: leader.shard)?.cutIndex = leader.index }
        self.round = Round(id: id, leaders: Dictionary(uniqueKeysWithValues: leaders.map { ($0.shard, $0) }))
        self.host.holdsProposals = !self.host.settings.faults.contains(.cutsWithoutHold)
        // The round outlives the pause: it still counts for leaders that commit nothing more before the release.
        self.timer = self.after(milliseconds: Int64(min(milliseconds, Self.holdMillisecondsMax))) { $0.resume() }
        return CutReport(leaders: leaders)
    }

    private func release(_ id: UInt64, _ complete: @escaping (CutReport) -> Void) {
        let votes = self.votes()
        guard var round = self.round, round.id == id, round.release == nil else {
            return complete(CutReport(votes: votes))
        }
        round.leaders = round.leaders.filter { shard, leader in
            guard self.host.leaderTerm(of: shard) == leader.term, let replica = self.replica(of: shard) else {
                return false
            }
            return replica.raft.commitIndex <= leader.index || self.host.settings.faults.contains(.cutsWithoutHold)
        }
        round.release = (votes, complete)
        self.round = round
        self.resume()
        self.timer = self.after(milliseconds: Self.commitMillisecondsMax) { $0.endRound() }
        self.answerIfSettled()
    }

    private func answerIfSettled() {
        guard let round = self.round, round.release != nil else { return }
        if round.leaders.values.allSatisfy({ $0.stateHash != nil }) { self.endRound() }
    }

    private func endRound() {
        self.timer?.cancel()
        guard let round = self.round else { return }
        self.round = nil
        for case let replica? in self.host.replicas { replica.cutIndex = .zero }
        guard let release = round.release else { return }
        let settled = round.leaders.values.filter { $0.stateHash != nil }.sorted { $0.shard < $1.shard }
        release.complete(CutReport(votes: release.votes, leaders: settled))
    }

    private func resume() {
        self.timer?.cancel()
        self.host.holdsProposals = false
        for case let replica? in self.host.replicas { replica.releaseDeferred() }
    }

    private func votes() -> [CutReport.Vote] {
        self.host.shardMap.shardsAndDirectory.compactMap { shard in
            self.host.readVoucher(for: shard).map { CutReport.Vote(shard: shard, voucher: $0) }
        }
    }

    /// A new leader is left out until it has committed an entry: before that, it may not know all that was acknowledged.
    private func leaders(at index: (RaftReplica) -> LogIndex) -> [CutReport.Leader] {
        self.host.shardMap.shardsAndDirectory.compactMap { shard in
            guard let replica = self.host.establishedLeader(of: shard) else { return nil }
            let index = index(replica.raft)
            return CutReport.Leader(
                shard: shard, term: replica.raft.term, configuration: replica.raft.configuration, index: index,
                stateHash: replica.appliedIndex == index ? replica.machine.stateHash : nil)
        }
    }

    private func replica(of shard: ShardID) -> ShardReplica? { self.host.replicas[Int(shard.rawValue)] }

    @discardableResult
    private func after(milliseconds: Int64, _ work: @escaping @Sendable (CutHold) -> Void) -> Scheduled<Void> {
        self.host.loop.scheduleTask(in: .milliseconds(milliseconds)) { [weak host = self.host] in
            if let host, !host.isStopped { work(host.cutHold) }
        }
    }
}

extension ReplicationHost {
    /// On the loop. `complete` runs there once, unless the host stops first.
    package func serve(_ request: CutRequest, _ complete: @escaping (CutReport) -> Void) {
        guard self.isRunning, !self.isStopped else { return complete(CutReport()) }
        self.cutHold.serve(request, complete)
    }

    /// The replica here, if it leads and has committed an entry of its term.
    func establishedLeader(of shard: ShardID) -> ShardReplica? {
        guard self.isLeader(of: shard), let replica = self.replicas[Int(shard.rawValue)], replica.raft.hasStartedTerm
        else { return nil }
        return replica
    }
}
