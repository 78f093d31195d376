// Chooses each shard's source, and replaces one that is gone or behind. On the loop of the replication host.

import ChatModel
import ChatService
import ClusterModel
import Placement
import Replication

extension FeedSubscriptions {
    /// With each tick. A change of source is free while there are no sockets, so it should precede the first one.
    func prepareSources() {
        guard self.isIdle else { return }
        for shard in self.shards where self[shard].source != self.nodeID {
            if self[shard].hasHadSource { self.improveSource(of: shard) } else { self.findSource(of: shard) }
        }
    }

    /// Once a second.
    func checkSources(round: UInt64) {
        for shard in self.shards {
            if self[shard].cursor.endRound() { self.reportGap(in: shard) }
            if let ahead = self[shard].progress.endRound(), self.links.isConnected(ahead.node) {
                self.move(shard, to: ahead.node, applied: ahead.applied)
            } else {
                self.findSource(of: shard)
                self.improveSource(of: shard)
            }
            self.pollReplicas(of: shard, round: round)
        }
    }

    func findSource(of shard: ShardID) {
        guard self[shard].source == nil else { return }
        if self.host.holdsReplica(of: shard) {
            self.move(shard, to: self.nodeID)
        } else if let holder = self.leaders.otherHolder(of: shard), holder != self.nodeID {
            self.move(shard, to: holder)
        }
    }

    /// Returns to the local replica once it has caught up, and stops watching users once data version 6 is active.
    private func improveSource(of shard: ShardID) {
        guard let source = self[shard].source, source != self.nodeID else { return }
        if self.host.leader(of: shard) != nil, let local = self.host.noticeMark(of: shard),
            local.applied >= self[shard].progress.applied ?? local.applied,
            local.floor <= self[shard].cursor.position ?? local.floor
        {
            self.move(shard, to: self.nodeID)
        } else if self[shard].watchesUsers, self.host.sendsLoggedNotices {
            self.move(shard, to: source)
        }
    }

    /// - Parameter applied: What the new source is known to have reached.
    private func move(_ shard: ShardID, to source: NodeID, applied: NoticePosition? = nil) {
        self.leaveSource(of: shard)
        let watchesUsers = source != self.nodeID && !self.host.sendsLoggedNotices
        self[shard].source = source
        self[shard].hasHadSource = true
        self[shard].watchesUsers = watchesUsers
        self[shard].progress = SourceProgress(applied: applied)
        if watchesUsers {
            self[shard].cursor = NoticeCursor()
            for user in self[shard].users.sorted() { self.tell(source, .watch(user)) }
            self.reportGap(in: shard)
        } else {
            // The local replica's own mark would come only at the end of the turn, perhaps after the first socket.
            if source == self.nodeID, let mark = self.host.noticeMark(of: shard) { self.take(mark, from: source) }
            self.askForNotices(of: shard, at: source)
        }
        for channel in self[shard].channels.keys.sorted() {
            if self.faults.contains(.forgetsCursors) { self[shard].channels[channel]?.seq = .max }
            self.askForEvents(of: channel, in: shard)
        }
    }

    private func leaveSource(of shard: ShardID) {
        guard let source = self[shard].source.take() else { return }
        for channel in self[shard].channels.keys.sorted() { self.endEvents(of: channel, at: source) }
        guard self[shard].watchesUsers else { return self.askForNotices(of: shard, at: source) }
        for user in self[shard].users.sorted() { self.tell(source, .unwatch(user)) }
    }

    /// The node has come back, perhaps as a new process.
    func connected(to node: NodeID) {
        self.lost(node)
        // It may have lost our connection without our noticing, and with it forgotten nothing; or the
        // other way round: both ask again for what they want to hear.
        self.tell(node, .renew)
        guard self.isIdle else { return }
        // Skips what was missed while no socket is open, so that the first one gets no old notices.
        for shard in self.shards where self.otherReplicas(of: shard).contains(node) {
            self.askForNotices(of: shard, at: node)
        }
    }

    /// The node is gone, or has forgotten what it was asked for.
    func lost(_ node: NodeID) {
        for shard in self.shards {
            if self[shard].source == node { self[shard].source = nil }
            self.findSource(of: shard)
        }
    }

    /// This node's own replica of the shard serves no more.
    func lostReplica(of shard: ShardID) {
        guard self[shard].source == self.nodeID else { return }
        self.leaveSource(of: shard)
        self.findSource(of: shard)
    }

    /// The node has no replica that serves. The next round tries another, so that refusals cannot loop.
    func refused(_ shard: ShardID, by node: NodeID) {
        guard self[shard].source == node else { return }
        guard node != self.nodeID else { return self.lostReplica(of: shard) }
        self.leaveSource(of: shard)
        self.leaders.forget(node, for: shard)
    }
}
