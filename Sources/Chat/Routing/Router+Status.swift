// The cluster's status, gathered from all nodes that answer.

import ChatMachine
import ChatModel
import ChatService
import ClusterModel
import NIOCore
import Placement
import Replication

extension Router {
    package func clusterStatus() async -> ClusterStatus {
        let directory = self.directory
        let peers: [NodeID] = self.connectedPeers
        async let usages = self.ask(peers, own: self.settings.usage()) { await self.links.usage(of: $0) }
        let current: [NodeID] = peers.filter { directory.registry[$0]?.life.versions.contains(.fifth) == true }
        async let integrity = self.ask(current, own: await self.integrityHere()) { await self.links.integrity(of: $0) }
        var groups: [ShardID: GroupStatus] = await self.groups(asking: peers)
        let (usage, checked) = await (usages, integrity)
        var replicas: [ShardID: [NodeID: ReplicaIntegrity]] = [:]
        for (node, found) in checked {
            for replica in found { replicas[replica.shard, default: [:]][node] = replica }
        }
        // A shard that its only node refuses has no group, and must not vanish from the status.
        for (shard, holders) in replicas where groups[shard] == nil {
            groups[shard] = GroupStatus(stopped: shard, on: holders.keys.sorted())
        }
        let ring = Ring(directory.registry, shardCount: self.shardMap.shardCount)
        return ClusterStatus(
            cluster: self.host.cluster, epoch: directory.registry.epoch,
            versions: ClusterStatus.Versions(
                active: directory.registry.activeVersion, supported: directory.registry.supportedVersion),
            nodes: directory.registry.nodes.map { node in
                ClusterStatus.Node(
                    record: node, gossip: node.id == self.nodeID ? "alive" : self.links.gossip(about: node.id),
                    usage: usage[node.id])
            },
            shards: groups.values.sorted { $0.shard < $1.shard }.map { group in
                Self.status(of: group, replicas[group.shard] ?? [:], ideal: ring.replicas(of: group.shard))
            })
    }

    private static func status(
        of group: GroupStatus, _ integrity: [NodeID: ReplicaIntegrity], ideal: [NodeID]
    ) -> ClusterStatus.Shard {
        ClusterStatus.Shard(
            id: group.shard, leader: group.leader, term: group.term,
            replicas: group.replicas.map { member in
                ClusterStatus.ReplicaStatus(
                    node: member.node, isVoter: member.isVoter, lag: member.lag,
                    hasChecksums: integrity[member.node]?.hasChecksums, damage: integrity[member.node]?.damage)
            },
            ideal: ideal, scrub: integrity.values.max { $0.appliedIndex < $1.appliedIndex }?.scrub ?? ScrubState())
    }

    private func groups(asking peers: [NodeID]) async -> [ShardID: GroupStatus] {
        let here: (own: [GroupStatus], all: [GroupStatus])? = try? await self.loop.submit {
            (self.host.groups(ledOnly: true), self.host.groups(ledOnly: false))
        }.get()
        let led = await self.ask(peers, own: nil) { await self.links.groups(ledBy: $0) }
        var groups: [ShardID: GroupStatus] = [:]
        // A leader knows best; a newer term wins over an older leader's belief.
        for group in (here?.all ?? []) + led.values.joined() + (here?.own ?? [])
        where group.term >= groups[group.shard]?.term ?? .zero {
            groups[group.shard] = group
        }
        return groups
    }

    private func ask<Answer: Sendable>(
        _ peers: [NodeID], own: Answer?, _ question: @escaping @Sendable (NodeID) async -> Answer?
    ) async -> [NodeID: Answer] {
        await withTaskGroup(of: (NodeID, Answer?).self) { tasks in
            for node in peers { tasks.addTask { (node, await question(node)) } }
            var answers: [NodeID: Answer] = [:]
            answers[self.nodeID] = own
            for await (node, answer) in tasks { answers[node] = answer }
            return answers
        }
    }

    /// Any thread: the groups that this node leads, for another node's status.
    package func groupsLedHere() async -> [GroupStatus] {
        (try? await self.loop.submit { self.host.groups(ledOnly: true) }.get()) ?? []
    }

    /// Any thread. Empty once the loop has shut down.
    package func integrityHere() async -> [ReplicaIntegrity] {
        (try? await self.loop.submit { self.host.integrity }.get()) ?? []
    }
}
