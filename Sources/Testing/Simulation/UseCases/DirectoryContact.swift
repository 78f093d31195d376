import ClusterModel
import Replication

/// Tracks what each node must have heard of the directory. A change reaches a node within a second, unless it is cut off.
struct DirectoryContact {
    private struct Contact {
        var boot: UInt64 = 0
        /// Since when the node has been in touch with the directory's leader.
        var since: VirtualTime?
        var informedThrough: VirtualTime = .zero
    }

    static let interval = VirtualTime.milliseconds(100)
    private static let delay = VirtualTime.seconds(1)

    private var contacts: [Contact]

    init(nodes: Int) { self.contacts = Array(repeating: Contact(), count: nodes) }

    /// A new process may have lost the end of its copy.
    func informedThrough(_ node: SimulatedNode) -> VirtualTime {
        self.contacts[node.number].boot == node.boot ? self.contacts[node.number].informedThrough : .zero
    }

    mutating func sample(_ world: NodeWorld) {
        let now: VirtualTime = world.scheduler.now
        for node in world.nodes {
            var contact: Contact = self.contacts[node.number]
            if contact.boot != node.boot { contact = Contact(boot: node.boot) }
            contact.since = Self.isInTouch(node, world) ? contact.since ?? now : nil
            if let since = contact.since, now >= since + Self.delay {
                contact.informedThrough = VirtualTime(microseconds: now.microseconds - Self.delay.microseconds)
            }
            self.contacts[node.number] = contact
        }
    }

    private static func isInTouch(_ node: SimulatedNode, _ world: NodeWorld) -> Bool {
        guard world.network.cuts.isHealed, world.swarm.dropPerMille == 0, let leader = world.leader(of: .directory),
            leader.host?.standing(of: .directory)?.appliedIndex == world.oracle.lastIndex(of: .directory)
        else { return false }
        let areWorking: Bool = [node, leader].allSatisfy { node in
            !node.loop.isPaused && node.platform.map { $0.stalledUntil <= world.scheduler.now } == true
        }
        return areWorking && (node === leader || world.network.isUp(node.number, leader.number))
    }
}
