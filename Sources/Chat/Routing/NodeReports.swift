import ChatMachine
import ChatService
import ClusterModel
import Placement
import Replication

/// What the nodes have answered, by node, and the status that follows from it.
struct NodeReports {
    let own: NodeID
    let registry: NodeRegistry
    let connected: Set<NodeID>
    let gossip: [NodeID: String]
    let usage: [NodeID: NodeUsage]
    let integrity: [NodeID: [ReplicaIntegrity]]
    let surveys: [NodeID: NodeSurvey]
    /// From nodes of an older release, which report only the groups that they lead.
    let led: [NodeID: [GroupStatus]]
    let clocks: [NodeID: Int64]

    private typealias View = (node: NodeID, group: GroupStatus, surveyed: NodeSurvey.Replica?)

    func status(of cluster: ClusterID?, _ shardMap: ShardMap) -> ClusterStatus {
        var views: [ShardID: [View]] = [:]
        for (node, survey) in self.surveys {
            for replica in survey.replicas {
                views[replica.group.shard, default: []].append((node, replica.group, replica))
            }
        }
        for (node, groups) in self.led {
            for group in groups { views[group.shard, default: []].append((node, group, nil)) }
        }
        var checked: [ShardID: [NodeID: ReplicaIntegrity]] = [:]
        for (node, replicas) in self.integrity {
            for replica in replicas { checked[replica.shard, default: [:]][node] = replica }
        }
        let alive: Set<NodeID> = Set(self.registry.members.map(\.id).filter(self.isAlive))
        let ring = Ring(self.registry, shardCount: shardMap.shardCount)
        return ClusterStatus(
            cluster: cluster, epoch: self.registry.epoch,
            versions: ClusterStatus.Versions(
                active: self.registry.activeVersion, supported: self.registry.supportedVersion),
            nodes: self.nodes,
            shards: shardMap.shardsAndDirectory.map { shard in
                self.status(
                    of: shard, views[shard] ?? [], checked[shard] ?? [:], alive: alive, ideal: ring.replicas(of: shard))
            })
    }

    private var nodes: [ClusterStatus.Node] {
        let reference: Int64 = ClockComparison(peers: Array(self.clocks.values), nodeCount: self.registry.clockCount)
            .reference
        return self.registry.nodes.map { node in
            ClusterStatus.Node(
                record: node, gossip: self.gossip[node.id] ?? "", usage: self.usage[node.id],
                clockOffset: (node.id == self.own ? 0 : self.clocks[node.id]).map { $0 - reference },
                keys: self.surveys[node.id]?.keys, storage: self.surveys[node.id]?.storage,
                slowShards: self.surveys[node.id]?.slowShards ?? [], health: self.surveys[node.id]?.health)
        }
    }

    /// Gossip takes seconds to notice a death, so a node must respond. Behind a broken link, a peer vouches for it.
    private func isAlive(_ node: NodeID) -> Bool {
        if self.surveys[node] != nil || self.usage[node] != nil || self.led[node]?.isEmpty == false { return true }
        return !self.connected.contains(node) && self.gossip[node] == "alive"
            && self.surveys.values.contains { $0.peers.contains(node) }
    }

    private func status(
        of shard: ShardID, _ views: [View], _ integrity: [NodeID: ReplicaIntegrity], alive: Set<NodeID>, ideal: [NodeID]
    ) -> ClusterStatus.Shard {
        // The newest term counts. Its leader knows best, and then whoever has applied the most.
        func rank(_ view: View) -> (Term, Int, LogIndex, NodeID) {
            (
                view.group.term, view.group.leader == view.node ? 1 : 0, integrity[view.node]?.appliedIndex ?? .zero,
                view.node
            )
        }
        let led: [View] = views.filter { $0.group.leader == $0.node }
        let members: Set<NodeID> = Set(led.flatMap { $0.group.replicas.map(\.node) })
        // A replica that has left its group may not know it yet.
        let best: View? = views.filter { led.isEmpty || members.contains($0.node) }.max { rank($0) < rank($1) }
        // A shard that its only node refuses has no group.
        let group: GroupStatus = best?.group ?? GroupStatus(stopped: shard, on: integrity.keys.sorted())
        let impaired: Set<NodeID> = Set(views.filter { $0.surveyed?.canTakeOver == false }.map(\.node))
        let holders: Set<NodeID> = Set(views.map(\.node))
        let replicas: [ClusterStatus.ReplicaStatus] = group.replicas.map { member in
            ClusterStatus.ReplicaStatus(
                node: member.node, isVoter: member.isVoter,
                isAlive: alive.contains(member.node)
                    && (self.surveys[member.node] == nil || holders.contains(member.node)),
                isImpaired: impaired.contains(member.node) || self.usage[member.node]?.condition == .full,
                lag: member.lag, hasChecksums: integrity[member.node]?.hasChecksums,
                isIndexMigrating: integrity[member.node]?.isIndexMigrating ?? false,
                isIndexBehind: self.surveys[member.node]?.unindexedShards.contains(shard) ?? false,
                damage: integrity[member.node]?.damage, damageState: integrity[member.node]?.state)
        }
        // A follower's word counts only for a leader that is alive and could not be asked.
        let leader: NodeID? = group.leader.flatMap { leader in
            leader == best?.node || (alive.contains(leader) && self.surveys[leader] == nil) ? leader : nil
        }
        return ClusterStatus.Shard(
            id: shard, leader: leader, term: group.term, replicas: replicas, ideal: ideal,
            scrub: integrity.values.max { $0.appliedIndex < $1.appliedIndex }?.scrub ?? ScrubState(),
            bytes: views.compactMap(\.surveyed?.fileBytes).max())
    }
}
