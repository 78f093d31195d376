import ChatMachine
import ChatModel
import ChatService
import ClusterModel
import Placement
import Routing

/// The cost of a cluster of whole nodes must grow with their number, and not with its square. The seed is that number.
package enum ScaleSubject: SimulationSubject {
    package static let name = "scale"

    package static func run(seed: UInt64, narrate: ((String) -> Void)?) -> SimulationReport {
        let nodes = Int(min(max(seed, 20), 250))
        // So few shards that some nodes have only the directory.
        var check = ScaleCheck(run: ScaleRun(nodes: nodes, shards: nodes / 4))
        check.measure()
        for (name, count) in check.counts { narrate?("\(name): \(count)") }
        let world = check.run.world
        return SimulationReport(
            seed: seed, events: world.scheduler.eventCount, simulated: world.scheduler.now, trace: world.oracle.trace,
            violation: world.oracle.violation, counts: check.counts)
    }
}

private struct ScaleCheck {
    /// Ten rounds of heartbeats, or eleven for a node whose round begins with it.
    private static let window = VirtualTime.milliseconds(3_500)

    let run: ScaleRun
    var counts: [(name: String, count: Int)] = []

    private var nodes: Int { self.run.world.nodes.count }

    mutating func measure() {
        guard self.run.grow(), let bystander = self.run.bystander else {
            return self.run.world.oracle.fail("the cluster did not come to rest with a node that has no shard")
        }
        let idle = self.run.cost(in: Self.window)
        // Both ways between each leader and the other members of its group.
        let pairs = self.nodes - 1 + 2 * self.run.world.swarm.shards
        self.require("idle heartbeats", idle.heartbeats, atMost: 11 * 2 * pairs)
        self.require("other idle messages", idle.messages - idle.heartbeats, atMost: 0)

        let rename = self.rename(to: "Ada", at: bystander)
        // An append, its acknowledgement and the commit for each node, the same in the person's shard, and the
        // notice for each node.
        self.require("messages of a rename", rename.messages - rename.heartbeats, atMost: 4 * self.nodes + 20)
        self.require("registry changes of a rename", rename.registryChanges, atMost: 0)
        self.require("rings built for a rename", rename.ringsBuilt, atMost: 0)

        bystander.crash()
        self.run.pass(.seconds(5))
        _ = self.rename(to: "Ada L.", at: nil)
        let mourning = self.run.cost(in: Self.window)
        self.require("other idle messages with a dead learner", mourning.messages - mourning.heartbeats, atMost: 0)

        bystander.start()
        self.run.pass(.seconds(5))
        self.requireName("Ada L.", at: bystander)
        self.checkPartition(of: bystander)
    }

    /// Unlike a restart, the end of a partition wakes no group by itself.
    private func checkPartition(of node: SimulatedNode) {
        for other in 0..<self.nodes {
            self.run.world.network.cuts.block(from: node.number, to: other)
            self.run.world.network.cuts.block(from: other, to: node.number)
        }
        self.run.pass(.seconds(6))
        _ = self.rename(to: "Ada K.", at: nil)
        self.run.world.network.cuts.heal()
        self.run.pass(.seconds(3))
        self.requireName("Ada K.", at: node)
    }

    private func rename(to name: String, at node: SimulatedNode?) -> ScaleRun.Cost {
        let command = UpdateProfile(self.run.person.user, ProfilePatch(displayName: name), by: self.run.person)
        let cost = self.run.cost(in: Self.window) { self.run.perform([command], at: node) }
        self.requireName(name, at: self.run.world.nodes[0])
        return cost
    }

    private func requireName(_ name: String, at node: SimulatedNode) {
        let known = node.router?.directory.accounts[self.run.person.user]?.displayName
        if known != name { self.run.world.oracle.fail("n\(node.number) knows '\(name)' as '\(known ?? "nobody")'") }
    }

    private mutating func require(_ name: String, _ count: Int, atMost limit: Int) {
        self.counts.append((name, count))
        if count > limit { self.run.world.oracle.fail("\(count) \(name) at \(self.nodes) nodes, more than \(limit)") }
    }
}
