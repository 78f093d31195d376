// Passes on each shard's notices without gaps, or reports the gap. On the loop of the replication host.

import ChatModel
import ChatService
import ClusterModel
import Placement
import Replication

extension FeedSubscriptions {
    private var skipsMissedNotices: Bool { self.isIdle || self.faults.contains(.skipsMissedNotices) }

    /// - Returns: Whether the notice is the next one.
    func take(_ logged: LoggedNotice) -> Bool {
        let shard = logged.shard
        guard self.host.shardMap.contains(shard) else { return false }
        let verdict = self[shard].cursor.take(logged)
        if verdict == .askAgain, let source = self[shard].source { self.askForNotices(of: shard, at: source) }
        return verdict == .deliver
    }

    func take(_ mark: NoticeMark, from node: NodeID) {
        let shard = mark.shard
        guard self.host.shardMap.contains(shard), !self[shard].watchesUsers || self.host.sendsLoggedNotices else {
            return
        }
        if self[shard].source == node {
            self[shard].progress.sourceReached(mark.applied)
        } else if node != self.nodeID {
            self[shard].progress.replicaReached(mark.applied, on: node)
        }
        if self.skipsMissedNotices {
            self[shard].cursor.skip(to: mark)
        } else if self[shard].cursor.take(mark) {
            self.reportGap(in: shard)
        }
    }

    /// Only the source goes on sending afterwards.
    func askForNotices(of shard: ShardID, at node: NodeID, mayWait: Bool = false) {
        let position = self.skipsMissedNotices ? nil : self[shard].cursor.position
        let follows = self[shard].source == node
        if node == self.nodeID {
            self.host.sendNotices(of: shard, after: position, to: node, follows: follows)
        } else if self.host.sendsLoggedNotices {
            self.tell(node, .notices(shard, after: position, follows: follows), mayWait: mayWait)
        }
    }

    /// Asks the source, whose last frame may have been dropped, and one other replica in turn, which may be ahead of it.
    /// Asks all replicas while the source cannot help.
    func pollReplicas(of shard: ShardID, round: UInt64) {
        let source = self[shard].source
        let needsHelp = source == nil || self[shard].progress.applied == nil || self[shard].cursor.isStalled
        let polls = needsHelp || !self.isIdle
        if let source, polls || self[shard].progress.isBehind {
            self.askForNotices(of: shard, at: source, mayWait: !needsHelp)
        }
        guard polls else { return }
        let others = self.otherReplicas(of: shard)
        for (index, node) in others.enumerated() where needsHelp || UInt64(index) == round % UInt64(others.count) {
            self.askForNotices(of: shard, at: node, mayWait: !needsHelp)
        }
    }

    /// The connected nodes that should have a replica, without the source.
    func otherReplicas(of shard: ShardID) -> [NodeID] {
        let source = self[shard].source
        let nodes: [NodeID] = self.host.ring?.replicas(of: shard) ?? []
        return nodes.filter { $0 != self.nodeID && $0 != source && self.links.isConnected($0) }
    }

    func reportGap(in shard: ShardID) {
        // Before data version 6, every change of source is a gap. Counting channels too would close nearly all sockets at
        // each restart of a rolling upgrade.
        let gap = NoticeGap(users: self[shard].users, channelShard: self.host.sendsLoggedNotices ? shard : nil)
        if !self.isIdle { self.sink?.receive(gap: gap) }
    }
}
