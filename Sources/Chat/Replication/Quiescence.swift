// Groups whose members keep up have no ticks and no heartbeats of their own.

import ChatMachine
import ClusterModel
import DequeModule
import Placement
import Raft

/// Lets groups fall quiet, wakes them, and speaks for the quiet ones to other nodes.
///
///            for a second its members keep up, and all their nodes are heard
///     awake ────────────────────────────────────────────────────────────────────▶ quiet
///       ◀───────────────────────────────────────────────────────────────────────────
///         anything but routine; a write or read is late; a node falls silent; a follower is not where its leader is
///
/// Writes and reads are routine: they need no clock unless a message is lost. The leader checks at its node's next tick that
/// they have ended. All this only withholds ticks, on which no safety depends.
///
/// The leader's node names its quiet groups in each of its heartbeats. A follower that is where the leader says falls quiet
/// as well, and waits for the node instead of the group. When the node is silent, its followers here wake with that silence
/// on their clocks: they elect no later than without all this.
///
/// Only partners exchange heartbeats: two nodes of which one leads a group that the other is a member of. Every node has a
/// replica of the directory, so heartbeats between all members would grow with the square of the nodes.
///
/// On the host's loop only. The host owns it.
final class Quiescence {
    private struct Peer {
        let node: NodeID
        /// Ticks since its last heartbeat, or since it became a partner.
        var silence = 0
        var hasSpoken = false
        var isPartner = false
        /// What its last heartbeat has said, and of that what is not so here.
        var said: [QuietGroup] = []
        var disputed: [ShardID] = []
        /// Nothing has woken since: the same words need no second look.
        var isSettled = false
    }

    private unowned(unsafe) let host: ReplicationHost
    /// Partners, and other nodes that were heard lately, in the order of their ids.
    private var peers: [Peer] = []
    private var ticksToHeartbeat = 0

    init(host: ReplicationHost) { self.host = host }

    private var settings: QuiescenceSettings { self.host.settings.quiescence }

    /// On the loop, with each tick of the host and before those of the replicas.
    ///
    /// - Parameter ticks: how many have passed. A process that stood still counts none for that.
    func tick(_ ticks: Int) {
        for place in self.peers.indices {
            let (before, silence) = (self.peers[place].silence, self.peers[place].silence + ticks)
            self.peers[place].silence = silence
            guard before <= self.settings.silentTicks, silence > self.settings.silentTicks else { continue }
            self.fellSilent(self.peers[place].node, silence)
        }
        for case let replica? in self.host.replicas where replica.routine != .none { self.checkRoutine(of: replica) }
        self.ticksToHeartbeat -= ticks
        guard self.ticksToHeartbeat <= 0 else { return }
        self.ticksToHeartbeat = self.settings.heartbeatTicks
        for case let replica? in self.host.replicas where replica.quiet == nil { self.look(at: replica) }
        self.findPartners()
        for peer in self.peers {
            // A leader that is not known here learns from the dispute that it must wake its group.
            if peer.isPartner || !peer.disputed.isEmpty { self.speak(to: peer) }
            // A quiet leader has no clock, and must not take a dead learner for one that has just answered.
            if peer.silence > self.settings.silentTicks { self.fellSilent(peer.node, peer.silence) }
        }
    }

    /// Until the next heartbeat is due.
    var ticksToWait: Int { max(1, self.ticksToHeartbeat) }

    /// Whether nothing here needs a tick soon. Where a heartbeat is late each tick counts.
    var isEverythingQuiet: Bool {
        let isLate = self.peers.contains {
            $0.isPartner && $0.silence > self.settings.heartbeatTicks && self.isHeard($0)
        }
        guard !isLate else { return false }
        return self.host.replicas.allSatisfy { replica in
            guard let replica, !replica.isDetached, !replica.isLeaving else { return true }
            return replica.quiet != nil && replica.routine != .unfinished
        }
    }

    // MARK: Falling quiet

    private func look(at replica: ShardReplica) {
        let own = self.host.node
        replica.otherNodes = replica.raft.configuration.members.map(\.node).filter { $0 != own }
        guard replica.isLeader else { return replica.restingSince = nil }
        guard let point = self.quietPoint(of: replica) else { return replica.restingSince = nil }
        guard let since = replica.restingSince else { return replica.restingSince = self.host.tickCount }
        if self.host.tickCount - since >= UInt64(self.settings.restTicks) {
            replica.quiet = point
            self.host.statistics.groupsQuieted += 1
        }
    }

    private func quietPoint(of replica: ShardReplica) -> QuietPoint? {
        guard self.host.disk.state == .sound, !replica.isDetached, !replica.isLeaving, replica.lostPeers.isEmpty else {
            return nil
        }
        return replica.raft.quietPoint { node in self.place(of: node).map { !self.isHeard(self.peers[$0]) } ?? true }
    }

    private func speak(to peer: Peer) {
        var quiet: [QuietGroup] = []
        var hashes: [UInt64] = []
        for case let replica? in self.host.replicas where replica.isLeader && replica.otherNodes.contains(peer.node) {
            guard let point = replica.quiet else { continue }
            quiet.append(QuietGroup(shard: replica.shard, point: point))
            hashes.append(replica.stateHash(at: point.index))
        }
        self.host.statistics.heartbeatsSent += 1
        self.host.links.send(
            NodeHeartbeat(
                cluster: self.host.cluster, from: self.host.node, to: peer.node, quiet: quiet, disputed: peer.disputed,
                stateHashes: self.host.hasFifthVersion ? hashes : [],
                directory: self.host.hasSixthVersion ? self.host.directoryPosition : nil),
            to: peer.node)
    }

    // MARK: Waking

    /// Before the core of a quiet replica is given `input`.
    func note(_ input: RaftInput, for replica: ShardReplica) {
        if replica.raft.staysQuiet(at: input) { return }
        guard input.isRoutine(in: replica.raft.term) else { return self.wake(replica) }
        if replica.isLeader, replica.routine == .none { replica.routine = .begun }
    }

    /// A write or read that is still pending at a second tick may be lost. The group then wakes, because retries need ticks.
    private func checkRoutine(of replica: ShardReplica) {
        if let point = self.quietPoint(of: replica) {
            replica.quiet = point
            replica.routine = .none
        } else if replica.routine == .begun {
            replica.routine = .unfinished
        } else {
            self.wake(replica)
        }
    }

    /// The group needs its clock.
    func wake(_ replica: ShardReplica) {
        guard replica.quiet != nil else { return }
        replica.quiet = nil
        replica.routine = .none
        replica.restingSince = nil
        if let leader = replica.leaderNode, let place = self.place(of: leader) { self.peers[place].isSettled = false }
        self.host.quicken()
    }

    func wakeAll() { for case let replica? in self.host.replicas { self.wake(replica) } }

    /// A learner on this node may have missed entries while its group was quiet without it.
    private func wakeGroups(waitingFor node: NodeID) {
        for case let replica? in self.host.replicas where replica.isLeader && replica.otherNodes.contains(node) {
            self.wake(replica)
        }
    }

    private func fellSilent(_ node: NodeID, _ ticks: Int) {
        for case let replica? in self.host.replicas where replica.quiet != nil {
            guard replica.isLeader ? replica.otherNodes.contains(node) : replica.leaderNode == node else { continue }
            replica.step(.nodeWasSilent(node, ticks: ticks))
        }
    }

    // MARK: What other nodes say

    func received(_ heartbeat: NodeHeartbeat) {
        let place = self.findOrAdd(heartbeat.from)
        if !self.isHeard(self.peers[place]) { self.wakeGroups(waitingFor: heartbeat.from) }
        (self.peers[place].silence, self.peers[place].hasSpoken) = (0, true)
        for shard in heartbeat.disputed {
            if let replica = self.replica(of: shard), replica.isLeader { self.wake(replica) }
        }
        self.compareHashes(heartbeat)
        guard !self.peers[place].isSettled || self.peers[place].said != heartbeat.quiet else { return }
        var disputed: [ShardID] = []
        for group in heartbeat.quiet where !self.follow(group, of: heartbeat.from) { disputed.append(group.shard) }
        // Of which it does not say so any more.
        for case let replica? in self.host.replicas where replica.quiet != nil && replica.leaderNode == heartbeat.from {
            if !heartbeat.quiet.contains(where: { $0.shard == replica.shard }) { self.wake(replica) }
        }
        self.peers[place].said = heartbeat.quiet
        self.peers[place].disputed = disputed
        self.peers[place].isSettled = disputed.isEmpty
    }

    /// A difference only starts a scrub: two replicas cannot tell which of them is right.
    private func compareHashes(_ heartbeat: NodeHeartbeat) {
        for (group, hash) in zip(heartbeat.quiet, heartbeat.stateHashes) where hash != 0 {
            guard let replica = self.replica(of: group.shard), replica.raft.incarnation == group.point.incarnation,
                ![0, hash].contains(replica.stateHash(at: group.point.index))
            else { continue }
            self.host.post(
                .stateDiffers, of: group.shard, from: Replica(id: replica.raft.id, node: self.host.node),
                to: Replica(id: group.point.leader, node: heartbeat.from))
        }
    }

    private func follow(_ group: QuietGroup, of node: NodeID) -> Bool {
        guard let replica = self.replica(of: group.shard), !replica.isDetached, !replica.isLeaving else { return false }
        // Routine may have taken this replica further than its leader has checked.
        if let known = replica.quiet, known.isOfSameLeader(as: group.point), replica.leaderNode == node,
            replica.raft.commitIndex >= group.point.index
        {
            return true
        }
        guard replica.raft.follow(group.point, of: node) else { return false }
        replica.quiet = group.point
        return true
    }

    /// This node has started again: perhaps with a version that knows no quiet groups.
    func restarted(_ node: NodeID) {
        guard let place = self.place(of: node) else { return }
        self.peers[place] = Peer(node: node)
    }

    // MARK: Nodes

    private func replica(of shard: ShardID) -> ShardReplica? {
        self.host.shardMap.contains(shard) ? self.host.replicas[Int(shard.rawValue)] : nil
    }

    private func isHeard(_ peer: Peer) -> Bool { peer.hasSpoken && peer.silence <= self.settings.silentTicks }

    private func findPartners() {
        for place in self.peers.indices { self.peers[place].isPartner = false }
        for case let replica? in self.host.replicas {
            if replica.isLeader {
                for node in replica.otherNodes { self.markPartner(node) }
            } else if let leader = replica.leaderNode {
                self.markPartner(leader)
            }
        }
        let silentTicks = self.settings.silentTicks
        self.peers.removeAll { !$0.isPartner && $0.silence > silentTicks }
    }

    private func markPartner(_ node: NodeID) {
        let place = self.findOrAdd(node)
        self.peers[place].isPartner = true
    }

    private func place(of node: NodeID) -> Int? {
        let place = self.insertionPlace(of: node)
        return place < self.peers.count && self.peers[place].node == node ? place : nil
    }

    private func findOrAdd(_ node: NodeID) -> Int {
        if let place = self.place(of: node) { return place }
        let place = self.insertionPlace(of: node)
        self.peers.insert(Peer(node: node), at: place)
        return place
    }

    /// A binary search: the directory's leader has every node as a partner.
    private func insertionPlace(of node: NodeID) -> Int {
        var (low, high) = (0, self.peers.count)
        while low < high {
            let middle = (low + high) / 2
            if self.peers[middle].node < node { low = middle + 1 } else { high = middle }
        }
        return low
    }
}

extension ShardReplica {
    /// Zero unless the machine stands at this index and no scrub is about to compare it anyway.
    fileprivate func stateHash(at index: LogIndex) -> UInt64 {
        self.isCurrent && self.appliedIndex == index && !self.machine.scrub.isPending ? self.machine.stateHash : 0
    }
}

/// The writes and reads that a quiet leader has served since it last found its group at rest.
enum QuietRoutine {
    case none
    case begun
    /// Some were still pending at the last tick.
    case unfinished
}

extension RaftInput {
    /// Whether this is a step of a write or a read that succeeds, under the leader of `term`.
    fileprivate func isRoutine(in term: Term) -> Bool {
        switch self {
        case .propose, .persisted, .read: true
        case .received(let message): message.term == term && message.body.isRoutine
        case .tick, .changeConfiguration, .transferLeadership, .peerUnreachable, .peerRestarted, .nodeWasSilent,
            .fetched, .committedElsewhere, .compacted, .snapshotReady, .snapshotDelivered, .snapshotFailed,
            .forceQuorum:
            false
        }
    }
}

extension RaftMessage.Body {
    fileprivate var isRoutine: Bool {
        switch self {
        case .append, .appendAccepted, .commit: true
        case .preVote, .preVoteReply, .vote, .voteReply, .appendRejected, .heartbeat, .heartbeatReply, .timeoutNow,
            .newerTerm, .removed, .repairQuery, .repairTarget:
            false
        }
    }
}

extension QuietPoint {
    fileprivate func isOfSameLeader(as other: QuietPoint) -> Bool {
        self.leader == other.leader && self.term == other.term && self.incarnation == other.incarnation
    }
}

/// In ticks.
package struct QuiescenceSettings: Sendable {
    /// Between two heartbeats of a node, and while everything on it is quiet also between two ticks that it performs.
    package var heartbeatTicks = 7
    /// Without a heartbeat for longer than this, quiet groups of the silent node wake. More than twice the time between two:
    /// both ends count in steps of that, so that two steps may lie between two heartbeats that are on time.
    package var silentTicks = 16
    /// A group falls quiet when each heartbeat of its leader's node has found it at rest for so long.
    package var restTicks = 20

    package init() {}
}
