import ChatMachine
import ChatModel
import ChatService
import ClusterModel
import Logging
import NIOCore
import Placement
import Replication

/// What the steward has been told by other nodes, and when it asks again. Lives while this node leads the directory.
struct Stewarding {
    var steward: DirectorySteward
    private var views: [NodeID: (at: UInt64, dead: Set<NodeID>)] = [:]
    private var groups: [NodeID: (at: UInt64, led: [GroupStatus])] = [:]
    private var viewsAskedAt: UInt64?
    private var groupsAskedAt: UInt64?

    /// Groups are asked for this often while a node drains; an answer counts for three times as long.
    static let groupsMilliseconds: UInt64 = 500

    init(_ settings: StewardSettings) { self.steward = DirectorySteward(settings: settings) }

    mutating func isTimeForViews(_ now: UInt64) -> Bool {
        if let last = self.viewsAskedAt, now - last < self.steward.settings.viewMilliseconds { return false }
        self.viewsAskedAt = now
        return true
    }

    mutating func isTimeForGroups(_ now: UInt64) -> Bool {
        if let last = self.groupsAskedAt, now - last < Self.groupsMilliseconds { return false }
        self.groupsAskedAt = now
        return true
    }

    mutating func take(_ dead: Set<NodeID>, from node: NodeID, _ now: UInt64) { self.views[node] = (now, dead) }
    mutating func take(_ led: [GroupStatus], from node: NodeID, _ now: UInt64) { self.groups[node] = (now, led) }

    /// Answers that are not too old to stand for now.
    func views(_ now: UInt64) -> [NodeID: Set<NodeID>] {
        self.views.filter { now - $0.value.at <= 3 * self.steward.settings.viewMilliseconds }.mapValues(\.dead)
    }

    /// Who votes anywhere; nil unless every group's leader has spoken.
    func voting(_ now: UInt64, of map: ShardMap) -> Set<NodeID>? {
        var latest: [ShardID: GroupStatus] = [:]
        for answer in self.groups.values where now - answer.at <= 3 * Self.groupsMilliseconds {
            for group in answer.led where group.term >= latest[group.shard]?.term ?? .zero {
                latest[group.shard] = group
            }
        }
        guard map.shardsAndDirectory.allSatisfy({ latest[$0] != nil }) else { return nil }
        return Set(latest.values.flatMap { $0.replicas.filter(\.isVoter).map(\.node) })
    }
}

/// What the leader of the directory does for the other nodes: the shell round `DirectorySteward`.
final class StewardDuty: LeaderDuty, @unchecked Sendable {
    private var stewarding: Stewarding?

    let ticksBetweenLooks: UInt64 = 5
    let isForDirectoryOnly = true

    func leave(_ shard: ShardID) { self.stewarding = nil }

    /// A founder lets itself in without waiting for the next look.
    func hasNews(of shard: ShardID, for router: ShardRouter) {
        if router.isFounding { self.look(at: shard, for: router) }
    }

    func look(at shard: ShardID, for router: ShardRouter) {
        guard let standing = router.host.directoryStanding, let machine = router.host.directoryMachine else {
            return
        }
        let now = router.nowMilliseconds
        var stewarding = self.stewarding ?? Stewarding(router.settings.steward)
        let registry = machine.registry
        let dead = router.deadMembers(of: registry)
        stewarding.take(dead, from: router.nodeID, now)
        let mustAskViews = stewarding.isTimeForViews(now)
        let mustAskGroups = registry.nodes.contains { $0.state == .draining } && stewarding.isTimeForGroups(now)
        if mustAskGroups { stewarding.take(router.host.groups(ledOnly: true), from: router.nodeID, now) }
        // Waiting for a dead node would never end.
        let delayed = registry.nodes.filter { $0.state == .draining && !dead.contains($0.id) }.map(\.id)
            .filter { router.duties.delaysDrain(of: $0, for: router) }
        let steps = stewarding.steward.step(
            StewardView(
                nowMilliseconds: now, wallClock: router.settings.now(), registry: registry,
                isInitialised: machine.secrets != nil, directoryVoters: standing.voters,
                caughtUp: standing.caughtUp, deadInViewOf: stewarding.views(now),
                voting: stewarding.voting(now, of: router.shardMap)?.union(delayed)))
        self.stewarding = stewarding
        if mustAskViews { self.askViews(of: standing.voters, router) }
        if mustAskGroups { self.askGroups(of: registry, router) }
        for step in steps { self.propose(step, router) }
    }

    private func askViews(of voters: [NodeID], _ router: ShardRouter) {
        for voter in voters where voter != router.nodeID && router.links.isConnected(voter) {
            router.links.deadMembers(seenBy: voter) { dead in
                guard let dead else { return }
                router.onLoop { self.stewarding?.take(dead, from: voter, router.nowMilliseconds) }
            }
        }
    }

    private func askGroups(of registry: NodeRegistry, _ router: ShardRouter) {
        for node in registry.members.map(\.id) where node != router.nodeID && router.links.isConnected(node) {
            router.links.groups(ledBy: node) { led in
                guard let led else { return }
                router.onLoop { self.stewarding?.take(led, from: node, router.nowMilliseconds) }
            }
        }
    }

    private func propose(_ step: StewardStep, _ router: ShardRouter) {
        let command: any Command
        switch step {
        case .activate(let nodes):
            command = ActivateNodes(nodes)
            router.logger.info("Activating joining nodes", metadata: ["members": "\(nodes.map(\.short))"])
        case .bury(let node):
            command = BuryNode(node)
            router.logger.warning("Marking node dead", metadata: ["member": "\(node.short)"])
        case .remove(let node):
            command = RemoveNode(node)
            router.logger.info("Drain complete: removing node", metadata: ["member": "\(node.short)"])
        }
        let (logger, kind) = (router.logger, command.kind)
        // What fails comes again with the steward's next look but one.
        router.begin(command, router.loop.now + router.settings.commandDeadline) { result in
            if case .success(.refused(let refusal)) = result {
                logger.info(
                    "The directory rejected a node state change",
                    metadata: ["command": "\(kind)", "refusal": "\(refusal)"])
            }
        }
    }
}

extension ShardRouter {
    fileprivate var nowMilliseconds: UInt64 { UInt64(self.loop.now.uptimeNanoseconds / 1_000_000) }

    /// The members that this node's gossip believes gone.
    func deadMembers(of registry: NodeRegistry) -> Set<NodeID> {
        Set(
            registry.members.map(\.id).filter { node in
                node != self.nodeID && ["dead", "left"].contains(self.links.gossip(about: node))
            })
    }

    /// Any thread: which members this node believes gone, for the leader of the directory.
    package func deadMembers() async -> NodeIDList {
        let dead = try? await self.loop.submit {
            self.deadMembers(of: self.host.directoryMachine?.registry ?? .empty)
        }.get()
        return NodeIDList(nodes: (dead ?? []).sorted())
    }
}

package struct NodeIDList: Wire {
    package let nodes: [NodeID]

    package init(nodes: [NodeID]) { self.nodes = nodes }
    package func encode(into writer: inout ByteWriter) { writer.write(self.nodes) }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(nodes: try reader.readArray(bytesEach: 16))
    }
}
