import ClusterModel
import Logging
import NIOCore
import SWIM
import Synchronization

/// How gossip reaches another node. Lossy. Called on the gossip loop.
package protocol GossipLinks: Sendable {
    func send(_ message: SWIMMessage, to node: NodeID)
}

/// The shell round `SWIMInstance`: ticks it when something is due, obeys it, and shows its members to any thread.
///
/// Threading: the instance lives on `loop`, which is the replication loop, not the clients': a node that
/// is busy with its clients must not look dead. `@unchecked Sendable` is true for that reason; what other
/// threads see is a copy behind a lock.
package final class GossipShell: @unchecked Sendable {
    private let loop: any EventLoop
    private let links: any GossipLinks
    private let logger: Logger
    private var instance: SWIMInstance
    private var effects: [SWIMEffect] = []
    private var isTicking = false
    private var tickedAt = NIODeadline.uptimeNanoseconds(0)
    private var next: (at: NIODeadline, tick: Scheduled<Void>)?
    private let view = Mutex<[NodeID: GossipMember]>([:])
    /// Set before `start`; called on the loop.
    package var onChange: ((GossipMember, MemberStatus?) -> Void)?

    package init(
        own: GossipMember, cluster: ClusterID, loop: any EventLoop, links: any GossipLinks, logger: Logger
    ) {
        self.loop = loop
        self.links = links
        self.logger = logger
        self.instance = SWIMInstance(self: own, cluster: cluster, seed: .random(in: .min ... .max))
    }

    package func start() {
        self.loop.execute {
            self.isTicking = true
            self.tick()
            self.scheduleTick()
        }
    }

    /// Says goodbye, and ticks on for a moment so that it is heard.
    package func leave() async {
        self.loop.execute { self.take(.leave) }
        try? await Task.sleep(for: .milliseconds(300))
        self.loop.execute {
            self.isTicking = false
            self.next?.tick.cancel()
        }
    }

    // MARK: Any thread

    package func received(_ message: SWIMMessage, from node: NodeID) {
        self.loop.execute { self.take(.received(message, from: node)) }
    }

    /// A word from the node's replication loop.
    package func heard(_ node: NodeID) { self.loop.execute { self.take(.heard(node)) } }

    package func contact(_ node: NodeID, _ address: PeerAddress) {
        self.loop.execute { self.take(.contact(node, address)) }
    }

    package func connectionLost(_ node: NodeID) {
        self.loop.execute { self.take(.connectionLost(node)) }
    }

    /// What this node believes of another; nil when it never heard of it.
    package func status(of node: NodeID) -> MemberStatus? { self.view.withLock { $0[node]?.status } }

    // MARK: On the loop

    private func take(_ input: SWIMInput) {
        // What begins now is not to begin in the past.
        if self.isTicking, NIODeadline.now() - self.tickedAt >= Self.tickTime { self.tick() }
        self.step(input)
        self.scheduleTick()
    }

    private func tick() {
        self.tickedAt = .now()
        self.step(.tick(nowMilliseconds: self.tickedAt.uptimeNanoseconds / 1_000_000))
    }

    private static let tickTime = TimeAmount.milliseconds(Int64(SWIMSettings().tickMilliseconds))

    private func scheduleTick() {
        guard self.isTicking else { return }
        let due = self.tickedAt + .milliseconds(Int64(self.instance.restMilliseconds))
        if let next = self.next {
            guard next.at != due else { return }
            next.tick.cancel()
        }
        let tick = self.loop.scheduleTask(deadline: due) { [weak self] in
            guard let self, self.isTicking else { return }
            self.next = nil
            self.tick()
            self.scheduleTick()
        }
        self.next = (due, tick)
    }

    private func step(_ input: SWIMInput) {
        self.effects.removeAll(keepingCapacity: true)
        self.instance.step(input, into: &self.effects)
        let effects = self.effects
        for effect in effects { self.perform(effect) }
    }

    private func perform(_ effect: SWIMEffect) {
        switch effect {
        case .send(let message, let node, _):
            self.links.send(message, to: node)
        case .changed(let member, let previous):
            self.view.withLock { $0[member.id] = member }
            self.logger.log(
                level: previous == member.status ? .debug : .info, "Gossip reports a node as \(member.status)",
                metadata: [
                    "member": "\(member.id.short)", "member.address": "\(member.address)",
                    "swim.status": "\(member.status)", "swim.previous": "\(previous.map { "\($0)" } ?? "unknown")",
                    "swim.incarnation": "\(member.incarnation)",
                ])
            self.onChange?(member, previous)
        case .refuted(let incarnation):
            self.logger.info(
                "Refuted a gossip report that this node had failed", metadata: ["swim.incarnation": "\(incarnation)"])
        case .rivalBoot(let incarnation):
            self.logger.error(
                "Another process uses this node's id: a copy of its data directory may be running",
                metadata: ["swim.incarnation": "\(incarnation)"])
        case .healthChanged(let multiplier):
            self.logger.info(
                "Adjusted gossip timeouts to this node's responsiveness", metadata: ["swim.multiplier": "\(multiplier)"]
            )
        case .foreignCluster(let cluster, let node):
            self.logger.warning(
                "Dropped gossip from another cluster",
                metadata: ["cluster": "\(cluster)", "member": "\(node.short)"])
        }
    }
}

extension MemberStatus {
    package var name: String {
        switch self {
        case .alive: "alive"
        case .suspect: "suspect"
        case .dead: "dead"
        case .left: "left"
        }
    }
}
