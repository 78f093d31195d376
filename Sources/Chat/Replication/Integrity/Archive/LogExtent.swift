import ChatMachine
import ClusterModel
import Raft

/// What a replica's log can add to an archived state. Pure.
struct LogExtent: Sendable {
    var incarnation: GroupIncarnation
    /// Just before the first entry.
    var baseIndex: LogIndex
    var committedIndex: LogIndex
    var syncedIndex: LogIndex
    var lastIndex: LogIndex
    /// No other replica can have a committed entry that this one lacks.
    var isComplete: Bool
    /// The term that the log has at the archive's last entry.
    var termAtArchiveEnd: Term?
    /// A state that this replica has been in.
    var ownState: StateCheck?

    /// The index through which the archive and the log are replayed.
    func target(after archived: ArchivedPosition) throws(RebuildFailure) -> LogIndex {
        guard archived.incarnation == self.incarnation else {
            throw .unusable("it has incarnation \(archived.incarnation) of the shard, not \(self.incarnation)")
        }
        let point: LogIndex = archived.point.index
        guard point >= self.baseIndex else {
            throw .unusable("it ends at index \(point), and the log starts after index \(self.baseIndex)")
        }
        let ownIndex: LogIndex = self.ownState?.index ?? .zero
        let needed: LogIndex = max(point, ownIndex)
        guard needed <= self.lastIndex || !self.isComplete else {
            throw .unusable("the log ends at index \(self.lastIndex), before the state at index \(needed)")
        }
        var committed: LogIndex = max(self.committedIndex, ownIndex)
        if archived.lastTerm != .zero, let term = self.termAtArchiveEnd {
            guard term == archived.lastTerm || archived.lastIndex > committed else {
                throw .unusable("its entry \(archived.lastIndex) differs from the log's")
            }
            // Archived entries are committed. Without a leader, that is all that a restarted replica can learn.
            if term == archived.lastTerm { committed = max(committed, archived.lastIndex) }
        }
        let target: LogIndex = min(committed, self.syncedIndex)
        guard target >= needed else { throw .postponed("this replica has not committed index \(needed) yet") }
        return target
    }
}

extension ReplicationHost {
    /// On the loop. Nil if the replica is gone.
    func logExtent(of shard: ShardID, joining archived: ArchivedPosition) -> LogExtent? {
        guard !self.isStopped, let replica = self.replicas[Int(shard.rawValue)] else { return nil }
        // A sole voter commits all of its log at its next election.
        let isAlone: Bool = replica.raft.configuration.isOnlyVoter(self.node)
        let applied: LogIndex = replica.appliedIndex
        let hasState: Bool = applied > .zero && applied <= replica.syncedIndex
        return LogExtent(
            incarnation: replica.raft.incarnation, baseIndex: replica.raft.baseIndex,
            committedIndex: isAlone ? replica.syncedIndex : replica.raft.commitIndex, syncedIndex: replica.syncedIndex,
            lastIndex: replica.raft.lastIndex, isComplete: isAlone || replica.isLeader,
            termAtArchiveEnd: replica.raft.term(at: archived.lastIndex),
            ownState: hasState ? StateCheck(index: applied, stateHash: replica.machine.stateHash) : nil)
    }
}
