// How far this node's replica of the directory is, and how it catches up while the directory has no leader. On the loop.

import ChatMachine
import ClusterModel
import Raft

extension ReplicationHost {
    /// Several peers may answer the same request.
    private static let committedBytesMax: Int = 64 << 10

    var hasSixthVersion: Bool { self.replicas[0].map { $0.machine.registry.activeVersion >= .sixth } ?? false }

    /// The position of `directoryMachine`; nil while that is.
    package var directoryPosition: DirectoryPosition? {
        guard let replica = self.replicas[0], replica.machine.incarnation >= self.directoryIncarnation else {
            return nil
        }
        return DirectoryPosition(replica.machine.incarnation, replica.appliedIndex)
    }

    /// How far the directory is at least, by what this node's replica has been told.
    package var committedDirectoryPosition: DirectoryPosition {
        let forced = DirectoryPosition(self.directoryIncarnation, .zero)
        guard let replica = self.replicas[0] else { return forced }
        return max(forced, DirectoryPosition(replica.machine.incarnation, replica.raft.commitIndex))
    }

    /// Needs data version 6.
    package func askForDirectoryEntries(at node: NodeID) {
        guard let replica = self.replicas[0], !replica.isLeaving else { return }
        self.post(
            .entriesWanted(after: replica.raft.commitIndex), of: .directory,
            from: Replica(id: replica.raft.id, node: self.node), to: Replica(id: ReplicaID(0), node: node))
    }

    /// Sends nothing if the log has released the entries: only a leader can send the snapshot that replaces them.
    func sendCommitted(after index: LogIndex, askedBy message: HostMessage) {
        guard let replica = self.replicas[Int(message.shard.rawValue)], !replica.isLeaving, !replica.raft.isDamaged
        else { return }
        let last: LogIndex = min(replica.raft.commitIndex, replica.syncedIndex)
        guard replica.raft.baseIndex <= index, index < last else { return }
        let (incarnation, term): (GroupIncarnation, Term) = (replica.raft.incarnation, replica.raft.term)
        self.readLog(message.shard, from: index.next(), to: last.next(), bytesMax: Self.committedBytesMax) {
            [weak self, weak replica] entries in
            // A replica that was deleted meanwhile may have left its log to one of another incarnation.
            guard let self, replica?.isLeaving == false, !entries.isEmpty else { return }
            self.post(.entries(entries, incarnation, term), of: message.shard, from: message.to, to: message.from)
        }
    }
}
