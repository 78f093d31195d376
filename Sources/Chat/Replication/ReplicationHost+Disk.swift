// What the health of the disk means for the replicas: the shell round `DiskHealth`.

import ClusterModel
import Logging
import NIOCore
import Placement
import Projections
import Raft
import WriteAheadLog

extension ReplicationHost {
    /// On the loop, ten times a second.
    func watchDisk() {
        guard let log = self.logStatistics else { return }
        // The replicas are examined only while a write is late.
        let transaction = self.transactions.oldest
        let isLate = max(log.oldestUnsynced ?? .zero, transaction ?? .zero) >= self.settings.watchdog.stalledAfter
        let isReplaceable = isLate && self.isReplaceable
        let (change, givesLeadershipsUp) = self.disk.look(
            at: log, now: self.milliseconds, isReplaceable: isReplaceable, oldestTransaction: transaction)
        if case .stepBack = change { self.quiescence.wakeAll() }
        switch change {
        case nil: break
        case .stepBack(let state):
            self.statistics.diskSetbacks += 1
            self.say(state, log)
        case .recovered: self.logger.notice("Disk recovered")
        case .abort(let waited): self.stop(.diskStalled(waited))
        case .keepWaiting(let waited):
            self.logger.error(
                "Disk stalled: waiting for it, because no other node can take over",
                metadata: ["wal.waits": "\(waited)"])
        }
        if givesLeadershipsUp { self.transferLeaderships() }
    }

    /// Once a second. The next start writes the file's pages again from SQLite's WAL, or its rows from the log.
    func stopIfSyncFailed() {
        for case let replica? in self.replicas {
            guard let failure = replica.projection.syncFailure else { continue }
            return self.stop(.projection("shard \(replica.shard): \(failure)"))
        }
    }

    /// Whether some group keeps its majority without this node, which takes three voters.
    private var isReplaceable: Bool {
        self.replicas.contains { ($0?.raft.configuration.voters.count ?? 0) >= 3 }
    }

    private func say(_ state: DiskWatchdog.State, _ log: WALStatistics) {
        let hasPeers = self.replicas.contains { $0?.hasOtherVoters == true }
        switch state {
        case .full:
            let found = log.spareFailure.map { "log: \($0)" } ?? "no space left for a projection"
            self.logger.error(
                hasPeers
                    ? "Disk full: transferring shard leadership to other nodes"
                    : "Disk full: refusing writes until there is space",
                metadata: ["error": "\(found)"])
        case .stalled, .sound:
            self.logger.error(
                hasPeers
                    ? "Disk too slow: transferring shard leadership to other nodes"
                    : "Disk too slow: refusing writes until it recovers",
                metadata: [
                    "wal.waits": "\(log.oldestUnsynced ?? .zero)",
                    "sqlite.waits": "\(self.transactions.oldest ?? .zero)",
                ])
        }
    }

    /// Whether a replica may campaign: not before it has a state to serve from. While the disk is stalled or full,
    /// or the node is shutting down, it campaigns only if no other node could lead.
    func mayLead(_ replica: ShardReplica) -> Bool {
        guard !replica.awaitsState else { return false }
        let isStopping = !self.stoppingNodes.isEmpty && self.stoppingNodes.contains(self.node)
        return (self.disk.state == .sound && !isStopping) || !replica.hasOtherVoters
    }

    /// A leader on a stalled disk that nobody has taken over from falls silent, so that somebody does. So does one that has
    /// stopped at damage: no damaged replica accepts a transfer, but one that is damaged elsewhere can win an election.
    func isMute(_ replica: ShardReplica) -> Bool {
        if replica.awaitsState, replica.isLeader, replica.hasOtherVoters, replica.isBeyondRepair { return true }
        return self.disk.state == .stalled && replica.isLeader && self.disk.silencesLeaders(at: self.milliseconds)
            && replica.hasOtherVoters
    }

    /// What a proposal is answered with while the disk is unwell; nil when it may go on.
    func refusalOfDisk(for replica: ShardReplica) -> ProposeOutcome? {
        // Asked for each proposal: who else votes matters only when something is wrong.
        guard self.disk.state == .sound else { return self.disk.refusal(hasOtherVoters: replica.hasOtherVoters) }
        return self.hasUsedItsBacklog(replica) ? .overloaded : nil
    }

    /// The log takes notes up to this length.
    func noteBytesMax(of shard: ShardID) -> Int {
        WALSettings(shardCount: self.shardMap.shardCount + 1).noteBytesMax(of: shard)
    }

    /// What the watchdog says: for `/ready` and metrics.
    package var diskState: DiskWatchdog.State { self.disk.state }
}

extension ShardReplica {
    var hasOtherVoters: Bool { self.raft.configuration.voters.contains { $0.node != self.host.node } }
}
