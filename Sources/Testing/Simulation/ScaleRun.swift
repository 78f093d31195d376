import ChatMachine
import ChatModel
import ChatService
import ClusterModel
import Placement
import Replication
import Routing

/// A large cluster of whole nodes without faults, which counts the work that time and single commands cause.
final class ScaleRun {
    /// Summed over all running nodes.
    struct Cost {
        var messages = 0
        var heartbeats = 0
        var ringsBuilt = 0
        var registryChanges = 0
    }

    let world: NodeWorld
    let person = Principal(user: UserID(high: 1, low: 1), role: .member, session: SessionID(high: 1, low: 1))
    private var registryChanges = 0

    init(nodes: Int, shards: Int) {
        var chance = Chance(seed: 1)
        var swarm = NodeSwarm(.node, &chance)
        swarm.heal()
        (swarm.nodes, swarm.shards, swarm.readers) = (nodes, shards, 0)
        (swarm.segmentBlocks, swarm.keepEntries) = (256, 10_000)
        (swarm.delayMilliseconds, swarm.jitterMicroseconds) = (1, 100)
        (swarm.syncMicroseconds, swarm.workMicroseconds) = (1_000, 100)
        self.world = NodeWorld(.node, swarm, chance, nil)
    }

    deinit { self.world.finish() }

    /// - Returns: whether every shard came to rest where the ring places it.
    func grow() -> Bool {
        for node in self.world.nodes {
            node.start(isFounding: node.number == 0)
            node.router?.onRegistry = { [unowned self] _ in self.registryChanges += 1 }
        }
        self.world.nodes[0].hasJoined = true
        self.world.every(.milliseconds(100)) { $0.network.tick() }
        let founder = self.record(of: self.world.nodes[0])
        let start = NodeStart(
            node: founder.id, boot: founder.boot, nonce: 1, address: founder.address, clientAddress: "",
            versions: .current)
        self.perform([RegisterNode(founder)])
        self.perform([StartNode(start)])
        let secrets = ClusterSecrets(tokenSigningKey: [1], tokenKeyID: "simulated", macKey: [1])
        self.perform([SetActiveVersion(FeatureRange.current.highest)])
        self.perform([Initialise(secrets, .open)])
        self.perform([ActivateNodes([self.world.nodes[0].id])])
        self.perform(self.world.nodes.dropFirst().map { RegisterNode(self.record(of: $0)) })
        self.perform([ActivateNodes(self.world.nodes.map(\.id))])
        let name = UniqueName(kind: .user, name: "ada")
        let record = UserRecord(
            id: self.person.user, username: name.name, displayName: "", email: nil, role: .member, passwordHash: "x",
            createdAt: Timestamp(milliseconds: 1))
        self.perform([ReserveAccount(name, record.id, displayName: "", invite: nil)])
        self.perform([CreateUser(record)])
        self.perform([ConfirmName(name, .user(record.id))])
        for _ in 0..<300 where !self.isPlaced { self.pass(.seconds(1)) }
        // Until the replicas that have moved away are gone.
        self.pass(.seconds(20))
        return self.isPlaced && self.world.oracle.violation == nil
    }

    private func record(of node: SimulatedNode) -> NodeRecord {
        NodeRecord(
            id: node.id, name: "node\(node.number)", address: PeerAddress(host: "10.0.0.\(node.number)", port: 7_000),
            clientAddress: "", state: .joining, boot: BootCounter(1))
    }

    private var ring: Ring? {
        self.world.nodes[0].router.map { Ring($0.directory.registry, shardCount: self.world.swarm.shards) }
    }

    private var isPlaced: Bool {
        guard let ring = self.ring, ring.nodes.count == self.world.nodes.count else { return false }
        return self.world.shardMap.shardsAndDirectory.allSatisfy { shard in
            guard let number = ring.preferredLeader(of: shard).flatMap(self.world.number(of:)),
                let standing = self.world.nodes[number].host?.standing(of: shard)
            else { return false }
            return standing.isLeader && Set(standing.voters) == Set(ring.replicas(of: shard))
        }
    }

    /// A node whose only replica is a learner of the directory.
    var bystander: SimulatedNode? {
        let ring = self.ring
        return self.world.nodes.dropFirst().first { ring?.shards(of: $0.id).isEmpty == true }
    }

    /// Sends the commands at once, and waits up to a minute for their results.
    @discardableResult
    func perform(_ commands: [any Command], at node: SimulatedNode? = nil) -> [CommandResult] {
        var results: [CommandResult] = []
        for command in commands { ClientRequest(self.world, command) { results.append($0) }.begin(at: node) }
        for _ in 0..<6_000 where results.count < commands.count { self.pass(.milliseconds(10)) }
        return results
    }

    func pass(_ time: VirtualTime) {
        var isDue = false
        self.world.scheduler.schedule(after: time) { isDue = true }
        while !isDue, self.world.scheduler.runNext() {}
    }

    /// What happens in `time` from now, `work` included.
    func cost(in time: VirtualTime, of work: () -> Void = {}) -> Cost {
        let before = self.totals
        var isDue = false
        self.world.scheduler.schedule(after: time) { isDue = true }
        work()
        while !isDue, self.world.scheduler.runNext() {}
        let after = self.totals
        return Cost(
            messages: after.messages - before.messages, heartbeats: after.heartbeats - before.heartbeats,
            ringsBuilt: after.ringsBuilt - before.ringsBuilt,
            registryChanges: after.registryChanges - before.registryChanges)
    }

    private var totals: Cost {
        let statistics = self.world.nodes.compactMap { $0.host?.statistics }
        return Cost(
            messages: self.world.network.messages, heartbeats: statistics.reduce(0) { $0 + Int($1.heartbeatsSent) },
            ringsBuilt: statistics.reduce(0) { $0 + Int($1.ringsBuilt) }, registryChanges: self.registryChanges)
    }
}
