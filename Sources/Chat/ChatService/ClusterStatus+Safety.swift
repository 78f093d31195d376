import ClusterModel
import Placement

// What the cluster would survive. The status, `can-stop` and the removal of a node all use these rules.

extension ClusterStatus {
    /// The largest loss after which every shard still has a majority.
    package enum Survival: String, Sendable, CaseIterable {
        case zone, node, nothing
    }

    package var survives: Survival {
        let members: [NodeRecord] = self.nodes.map(\.record).filter { $0.state != .removed }
        guard !self.shards.isEmpty, self.shards.allSatisfy({ $0.isAvailable && $0.hasMajority(of: $0.sound.count - 1) })
        else { return .nothing }
        guard members.allSatisfy({ $0.zone != nil }) else { return .node }
        let zones: [NodeID: Zone] = self.zones
        let survivesZone: Bool = self.shards.allSatisfy { shard in
            let largest: Int = ZoneLayout(shard.sound.map { zones[$0.node] }).sizes.max() ?? 0
            return shard.hasMajority(of: shard.sound.count - largest)
        }
        return survivesZone ? .zone : .node
    }

    /// The shards that would not have a caught-up majority without these nodes.
    package func shards(stoppedWithout nodes: Set<NodeID>) -> [ShardID] {
        self.shards.filter { shard in
            !shard.isAvailable
                || !shard.hasMajority(of: shard.sound.count { $0.isCaughtUp && !nodes.contains($0.node) })
        }.map(\.id)
    }

    /// The shards of which these nodes have file chunks that another voter still lacks. A chunk that is lost everywhere
    /// does not count, because waiting would not help.
    package func shards(lackingFilesWithout nodes: Set<NodeID>) -> [ShardID] {
        let reports = self.nodes.reduce(into: [NodeID: NodeHealth]()) { $0[$1.record.id] = $1.health }
        return self.shards.filter { shard in
            let voters = Set(shard.voters.filter(\.isAlive).map(\.node))
            func missing(on some: Set<NodeID>) -> [Int] { some.compactMap { reports[$0]?.missingChunks[shard.id] } }
            guard voters.allSatisfy({ reports[$0] != nil }), let least = missing(on: voters.intersection(nodes)).min()
            else { return false }
            return missing(on: voters.subtracting(nodes)).max() ?? .max > least
        }.map(\.id)
    }

    /// The shards without a majority that have a voter on this node, or may have one because no replica responds.
    package func shards(strandedByRemovalOf node: NodeID) -> [ShardID] {
        self.shards.filter { shard in
            !shard.hasMajority(of: shard.sound.count) && !shard.isAvailable
                && (shard.voters.isEmpty || shard.voters.contains { $0.node == node })
        }.map(\.id)
    }

    var zones: [NodeID: Zone] { self.nodes.reduce(into: [:]) { $0[$1.record.id] = $1.record.zone } }
}

extension ClusterStatus.Shard {
    var voters: [ClusterStatus.ReplicaStatus] { self.replicas.filter(\.isVoter) }
    var sound: [ClusterStatus.ReplicaStatus] { self.voters.filter { $0.isAlive && !$0.isImpaired && $0.damage == nil } }

    func hasMajority(of count: Int) -> Bool { count > self.voters.count / 2 }

    /// Whether it has a leader and a majority of its voters is alive.
    package var isAvailable: Bool { self.leader != nil && self.hasMajority(of: self.voters.count(where: \.isAlive)) }
}

extension ClusterStatus.ReplicaStatus {
    /// A busy shard's followers always lack some entries. They append this many in a moment.
    private static let caughtUpLagMax: UInt64 = 1_024

    fileprivate var isCaughtUp: Bool { self.lag.map { $0 <= Self.caughtUpLagMax } ?? false }
}

extension [ShardID] {
    /// For messages: "shard 3", or "shards 0, 3, 9".
    package var listed: String {
        (self.count == 1 ? "shard " : "shards ") + self.map { "\($0.rawValue)" }.joined(separator: ", ")
    }
}
