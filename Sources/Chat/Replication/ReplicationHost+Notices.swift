// A shard's notices for the nodes that follow them. On the host's loop.

import ChatMachine
import ChatModel
import ClusterModel
import Placement

extension ReplicationHost {
    /// Whether every node understands `LoggedNotice`. Until then, other nodes watch single users.
    package var sendsLoggedNotices: Bool {
        self.replicas[0].map { $0.machine.registry.activeVersion >= .sixth } ?? false
    }

    /// Nil where no replica serves.
    package func noticeMark(of shard: ShardID) -> NoticeMark? {
        self.holdsReplica(of: shard) ? self.replicas[Int(shard.rawValue)]?.noticeMark : nil
    }

    /// Sends `node` the notices after `position`, and then a mark.
    ///
    /// - Parameter follows: Whether the node gets later notices too.
    package func sendNotices(of shard: ShardID, after position: NoticePosition?, to node: NodeID, follows: Bool) {
        let replica = self.replicas[Int(shard.rawValue)]
        if !follows { replica?.feeds.followers.remove(node) }
        guard let replica, self.holdsReplica(of: shard) else {
            if follows { self.enqueue(.ended(shard), to: node) }
            return
        }
        if follows { replica.feeds.followers.insert(node) }
        if let position {
            for logged in replica.recentNotices.notices(after: position) { self.enqueue(.logged(logged), to: node) }
        }
        self.enqueue(.mark(replica.noticeMark), to: node)
    }
}

extension ShardReplica {
    var noticePosition: NoticePosition { NoticePosition(self.machine.incarnation, self.appliedIndex) }
    var noticeMark: NoticeMark { self.recentNotices.mark(applied: self.noticePosition) }

    /// Records a notice of the entry that is being applied, and sends it to the followers.
    func publish(_ notice: UserNotice, for user: UserID) {
        guard self.shard != .directory else { return }
        let entry = self.noticePosition
        let logged = self.recentNotices.append(notice, for: user, in: entry)
        for node in self.feeds.followers { self.host.enqueue(.logged(logged), to: node) }
    }

    /// A snapshot has replaced the state. The mark shows the followers which notices they must get elsewhere.
    func restartNotices() {
        self.recentNotices = RecentNotices(
            shard: self.shard, after: self.noticePosition, shardCount: self.host.shardMap.shardCount)
        for node in self.feeds.followers { self.host.enqueue(.mark(self.noticeMark), to: node) }
    }

    /// The replica stops serving. The router of this node learns that from `replicaDetached`.
    func dismissFollowers() {
        for node in self.feeds.followers where node != self.host.node {
            self.host.enqueue(.ended(self.shard), to: node)
        }
        self.feeds.followers = []
    }
}
