// What a node knows of the others' starts: the defence against data directories that were rolled back or cloned.

import ClusterModel

/// What the registry of nodes says to a handshake.
package enum DirectoryVerdict: Sendable, Hashable {
    case accepted
    case staleBoot
    case removed
    /// A process of this node, told by its address, is connected still.
    case twin
    /// The peer has seen a later state of *this* node than its data directory holds.
    case ownDataOutdated
}

/// One start of a node, as its hello tells it.
package struct PeerStart: Sendable, Hashable {
    package let boot: BootCounter
    /// Random in each process.
    package let nonce: UInt64
    /// Where the process says that it can be dialled; no two processes can have the same.
    package let address: PeerAddress
    /// See `PeerHello`.
    var checksRuns = false
    var remembered: RunMark?

    package init(boot: BootCounter, nonce: UInt64, address: PeerAddress) {
        self.boot = boot
        self.nonce = nonce
        self.address = address
    }
}

/// The durable half of the memory of nodes, given by the host. Called on event loops: must not block.
package protocol PeerDirectory: Sendable {
    /// The last start of `node` that the registry holds; its nonce may be zero. Nil for an unknown node, which may be
    /// one that wants to join.
    func registeredMark(of node: NodeID) -> RunMark?
    /// Was the node removed for good?
    func isRemoved(_ node: NodeID) -> Bool
    /// This node's run history; nil while it has none.
    var runHistory: RunHistory? { get }
}

extension PeerDirectory {
    package var runHistory: RunHistory? { nil }

    /// The latest state of `node` that this node knows of, from its announcements or from the registry.
    func lastMark(of node: NodeID) -> RunMark? {
        let announced = self.runHistory?.lastMark(of: node)
        guard let registered = self.registeredMark(of: node) else { return announced }
        return announced.flatMap { $0.boot >= registered.boot ? $0 : nil } ?? registered
    }
}

/// Knows nobody: for nodes without a registry yet, and for tests.
package struct EmptyPeerDirectory: PeerDirectory {
    package init() {}
    package func registeredMark(of node: NodeID) -> RunMark? { nil }
    package func isRemoved(_ node: NodeID) -> Bool { false }
}

/// The boots that this process has seen itself. Entries are one for each node that ever proved the cluster key, so
/// their number is bounded by the cluster's history.
///
/// - SeeAlso: docs/internals/peer-protocol.md, "Boot counters".
struct KnownBoots: Sendable {
    private var starts: [NodeID: PeerStart] = [:]
    /// Nodes that came back with old data and a version that keeps no run history, as from a snapshot of the machine.
    /// That version stores no refusal and counts up with each start, so its peers must remember.
    private var rolledBack: Set<NodeID> = []

    /// Judges a hello and remembers it when it is accepted.
    ///
    /// - Parameters:
    ///   - durable: What the registry knows of the node's last start; its nonce is nil where it does not know it.
    ///   - isConnected: Do messages go to the process that was accepted last?
    ///   - remembers: False where the process may still find its own data outdated and withdraw.
    ///   - keptHistory: Whether the start in `durable` was one of a version that keeps a run history.
    mutating func judge(
        _ node: NodeID, _ start: PeerStart, durable: (boot: BootCounter, nonce: UInt64?)?, isConnected: Bool,
        remembers: Bool = true, keptHistory: Bool = false
    ) -> DirectoryVerdict {
        if !start.checksRuns, self.rolledBack.contains(node) { return .staleBoot }
        let verdict = self.compare(node, start, durable: durable, isConnected: isConnected)
        if verdict == .staleBoot, !start.checksRuns, keptHistory, !isConnected { self.rolledBack.insert(node) }
        if verdict == .accepted, remembers {
            self.starts[node] = start
            self.rolledBack.remove(node)
        }
        return verdict
    }

    private func compare(
        _ node: NodeID, _ start: PeerStart, durable: (boot: BootCounter, nonce: UInt64?)?, isConnected: Bool
    ) -> DirectoryVerdict {
        if let durable {
            guard start.boot >= durable.boot else { return .staleBoot }
            if start.boot == durable.boot, let nonce = durable.nonce, nonce != start.nonce { return .staleBoot }
        }
        if let known = self.starts[node], known.nonce != start.nonce {
            guard start.boot > known.boot else { return .staleBoot }
            // It counts up as a restart does, but the process that it would follow is here: the disk was copied.
            guard !isConnected || known.address == start.address else { return .twin }
        } else if let known = self.starts[node], start.boot < known.boot {
            return .staleBoot
        }
        return .accepted
    }
}
