import ChatMachine
import ChatModel
import ClusterModel
import NIOCore
import Placement
import Replication

/// Which shards have a leader that this node can reach.
///
/// A local voter knows that for its shard. For the others, all peers are asked what they lead: rarely while nothing
/// changes, and often while something is missing.
///
/// On the loop of the replication host only, which makes `@unchecked Sendable` true.
final class ShardReach: @unchecked Sendable {
    private struct Peer {
        var led: Set<ShardID> = []
        var misses = 0
        var isAsked = false
        var isAlive = true
    }

    /// A leader change takes a moment, and is no outage.
    private static let unavailableAfter = TimeAmount.seconds(1)
    /// Longer than an election.
    private static let stoppedAfter = TimeAmount.seconds(3)
    /// One late response may be a busy machine's.
    private static let missesMax = 2
    /// After a change, leaders may take this long to notice that they have lost their majority.
    private static let watchTime = TimeAmount.seconds(5)

    private let host: ReplicationHost
    private let links: any RouterLinks
    private var peers: [NodeID: Peer] = [:]
    private var registry = NodeRegistry.empty
    private var unreachedSince: [ShardID: NIODeadline] = [:]
    private var surveyedAt = NIODeadline.distantPast
    private var watchesUntil = NIODeadline.distantPast
    private var surveys = 0
    /// Until a peer has responded, nothing is known about other nodes' shards.
    private var hasResponses = false
    /// Since when peers name a leader of the directory that the local replica does not hear.
    private var directoryLedSince: NIODeadline?
    private var directoryDenials = 0

    init(host: ReplicationHost, links: any RouterLinks) {
        self.host = host
        self.links = links
    }

    // MARK: Results

    var reachesAll: Bool { self.unreachedSince.isEmpty }
    var unreachedCount: Int { self.unreachedSince.count }
    var unavailableCount: Int {
        let limit = self.host.loop.now - Self.unavailableAfter
        return self.unreachedSince.values.count { $0 <= limit }
    }

    func isUnreached(_ shard: ShardID) -> Bool {
        self.unreachedSince[shard] != nil && self.host.leader(of: shard) == nil
    }

    /// Whether waiting for an election is in vain.
    func isStopped(_ shard: ShardID) -> Bool {
        guard let since = self.unreachedSince[shard], self.hasResponses, self.isUnreached(shard) else { return false }
        return self.host.loop.now - since >= Self.stoppedAfter
    }

    var stopped: Set<ShardID> { Set(self.unreachedSince.keys.filter(self.isStopped)) }

    /// This node included.
    var reachesHalfOfNodes: Bool {
        let nodes = self.registry.active
        return 2 * nodes.count { $0 == self.host.node || self.responds($0) } >= nodes.count
    }

    /// Other nodes have a leader of the directory that this one does not hear, so it may miss revocations.
    var missesDirectory: Bool {
        self.directoryLedSince.map { self.host.loop.now - $0 >= Self.stoppedAfter } ?? false
    }

    private func responds(_ node: NodeID) -> Bool {
        self.links.isConnected(node) && self.peers[node].map { $0.misses < Self.missesMax } ?? false
    }

    // MARK: Inputs

    /// A request has found no leader for a while.
    func doubt(_ shard: ShardID) { if self.unreachedSince[shard] == nil { self.suspect() } }

    /// Leaders may have changed.
    func suspect() { self.watchesUntil = self.host.loop.now + Self.watchTime }

    /// - Parameter isStarting: Asks more often, because the node waits for the result.
    func renew(_ registry: NodeRegistry, isStarting: Bool) {
        let now = self.host.loop.now
        if registry.epoch != self.registry.epoch { self.suspect() }
        self.registry = registry
        let others = registry.members.map(\.id).filter { $0 != self.host.node }
        for node in others { self.followGossip(about: node) }
        let led = Set(others.filter(self.responds).flatMap { self.peers[$0]?.led ?? [] })
        var hasRemoteShards = false
        for shard in self.host.shardMap.shardsAndDirectory {
            let leader = self.host.leader(of: shard)
            let isLocal = leader != nil || shard == .directory || self.isVoter(of: shard)
            let isReached = leader.map { $0 == self.host.node || self.links.isConnected($0) } ?? false
            hasRemoteShards = hasRemoteShards || !isLocal
            if isLocal ? isReached : led.contains(shard) {
                self.unreachedSince[shard] = nil
            } else if self.unreachedSince[shard] == nil {
                self.unreachedSince[shard] = now
                self.suspect()
            }
        }
        if self.unreachedSince[.directory] == nil { self.directoryLedSince = nil }
        guard hasRemoteShards || !self.reachesAll, now >= self.surveyedAt + self.interval(isStarting) else { return }
        self.surveyedAt = now
        self.survey(others.filter(self.links.isConnected))
    }

    private func isVoter(of shard: ShardID) -> Bool { self.host.voters(of: shard)?.contains(self.host.node) == true }

    private func interval(_ isStarting: Bool) -> TimeAmount {
        if isStarting { return .milliseconds(100) }
        if self.host.loop.now < self.watchesUntil { return .milliseconds(450) }
        return self.reachesAll ? .seconds(60) : .seconds(2)
    }

    /// A peer that falls silent counts as connected for five seconds; gossip notices sooner.
    private func followGossip(about node: NodeID) {
        let isAlive = self.links.gossip(about: node) == "alive"
        if self.peers[node, default: Peer()].isAlive != isAlive { self.suspect() }
        self.peers[node, default: Peer()].isAlive = isAlive
    }

    // MARK: Asking

    private func survey(_ nodes: [NodeID]) {
        self.surveys += 1
        for node in nodes where self.peers[node]?.isAsked == false {
            self.peers[node]?.isAsked = true
            self.links.groups(ledBy: node) { groups in self.host.loop.executeHere { self.take(groups, from: node) } }
        }
        let witnesses = nodes.filter(self.responds)
        guard self.hasResponses, self.unreachedSince[.directory] != nil, !witnesses.isEmpty else { return }
        self.askForDirectory(at: witnesses[self.surveys % witnesses.count])
    }

    private func take(_ groups: [GroupStatus]?, from node: NodeID) {
        self.peers[node]?.isAsked = false
        guard let groups else {
            self.peers[node]?.misses += 1
            if self.peers[node]?.misses == 1 { self.suspect() }
            return
        }
        self.hasResponses = true
        self.peers[node]?.misses = 0
        self.peers[node]?.led = Set(groups.map(\.shard))
    }

    /// Any read of the directory will do: a node that does not lead it names the one that does.
    private func askForDirectory(at node: NodeID) {
        let query = ListPublicChannels(prefix: "", after: "", limit: 1)
        self.links.read(ReadRequest(shard: .directory, query: query, isLocal: false, voucher: nil), at: node) { reply in
            self.host.loop.executeHere {
                guard self.unreachedSince[.directory] != nil else { return }
                switch reply {
                case .answer, .notLeader(.some): self.directoryLedSince = self.directoryLedSince ?? self.host.loop.now
                // Another peer may be cut off from the leader too, so one denial does not clear the verdict.
                case .notLeader(nil): return self.doubtDirectoryLeader()
                case .unavailable, .overloaded: return
                }
                self.directoryDenials = 0
            }
        }
    }

    private func doubtDirectoryLeader() {
        self.directoryDenials += 1
        let witnesses = self.peers.keys.count(where: self.responds)
        if !self.missesDirectory || self.directoryDenials >= min(witnesses, 3) { self.directoryLedSince = nil }
    }
}
