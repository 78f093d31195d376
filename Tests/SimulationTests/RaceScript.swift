import ChatModel
import ChatService
import ClusterModel
import Placement
import Routing
import Testing

@testable import Simulation

/// A healthy simulated cluster with an administrator and one more person, which a test moves on step by step.
final class RaceScript {
    let world: NodeWorld
    let people: SimulatedPeople

    var person: SimulatedPeople.Person { self.people.people[1] }

    init(nodes: Int = 3, faults: NodeFaults = []) throws {
        var chance = Chance(seed: 1)
        var swarm = NodeSwarm(.useCases, &chance)
        swarm.heal()
        (swarm.nodes, swarm.shards, swarm.faults) = (nodes, nodes > 3 ? 8 : 2, faults)
        (swarm.interruptionPercent, swarm.keepEntries) = (0, 10_000)
        (swarm.delayMilliseconds, swarm.jitterMicroseconds) = (1, 100)
        (swarm.syncMicroseconds, swarm.workMicroseconds) = (1_000, 100)
        // A planted bug must show in what people see.
        swarm.countsCommands = faults.isEmpty
        self.world = NodeWorld(.useCases, swarm, chance, nil)
        self.world.start()
        self.people = try #require(self.world.people)
        try self.pass { self.isPlaced }
        try self.acknowledged { $0.signUp(invite: nil) }
        try self.acknowledged { people in people.invite { people.signUp(invite: $0) } }
        self.pass(.seconds(1))
    }

    deinit { self.world.finish() }

    /// Leaders do not move any more.
    private var isPlaced: Bool {
        guard let registry = self.world.nodes[0].router?.directory.registry,
            registry.active.count == self.world.nodes.count, self.world.unrest() == nil
        else { return false }
        let ring = Ring(registry, shardCount: self.world.swarm.shards)
        return self.world.shardMap.shardsAndDirectory.allSatisfy {
            self.world.leader(of: $0)?.id == ring.preferredLeader(of: $0)
        }
    }

    func shard(of channel: ChannelID) -> ShardID { self.world.shardMap.shard(of: .channel(channel)) }
    func shard(of user: UserID) -> ShardID { self.world.shardMap.shard(of: .user(user)) }
    func leader(of shard: ShardID) throws -> SimulatedNode { try #require(self.world.leader(of: shard)) }

    // MARK: Time

    func pass(_ time: VirtualTime) {
        var isDue: Bool = false
        self.world.scheduler.schedule(after: time) { isDue = true }
        while !isDue, self.world.scheduler.runNext() {}
    }

    func pass(until isDone: () -> Bool) throws {
        let deadline: VirtualTime = self.world.scheduler.now + .seconds(120)
        while !isDone(), self.world.scheduler.now < deadline { self.pass(.milliseconds(50)) }
        try #require(isDone(), "still waiting at \(self.world.scheduler.now): \(self.world.unrest() ?? "")")
    }

    /// Waits for the operations that `begin` starts, which must succeed.
    func acknowledged(_ begin: (SimulatedPeople) -> Void) throws {
        let first: Int = self.people.operations.count
        begin(self.people)
        try self.pass { self.people.open.allSatisfy { $0 < first } }
        for operation in self.people.operations[first...] {
            try #require(operation.acknowledgement != nil, "\(operation)")
        }
    }

    func createChannel(by person: SimulatedPeople.Person) throws -> ChannelID {
        try self.acknowledged { $0.createChannel(.public, by: person) }
        self.pass(.milliseconds(200))
        return try #require(self.people.workspace.channels.last).id
    }

    // MARK: Messages

    /// From now on people use a node that must forward this shard's commands.
    func routeThroughFollower(of shard: ShardID) throws -> SimulatedNode {
        let leader: SimulatedNode = try self.leader(of: shard)
        let node: SimulatedNode = self.world.nodes[(leader.number + 1) % self.world.nodes.count]
        self.people.entryNode = node
        return node
    }

    /// Holds one batch. The router's resend gets through.
    func holdNextCommands(of node: SimulatedNode) {
        let number: Int = node.number
        var isArmed: Bool = true
        self.world.late.holds = { kind, sender in
            guard isArmed, kind == .commands, sender == number else { return false }
            isArmed = false
            return true
        }
    }

    func release() {
        self.world.late.holds = nil
        self.world.late.releaseAll()
    }

    /// Delivers what was held, and lets the cluster come to rest.
    ///
    /// - Returns: the violation, if any.
    func finish() -> String? {
        self.release()
        self.world.heal()
        self.world.runToEnd()
        return self.world.oracle.violation
    }
}
