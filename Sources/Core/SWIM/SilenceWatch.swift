import ClusterModel

/// Decides which peers are silent: those that were sent something, and from which nothing has arrived for five seconds. Pure.
///
/// Time is the number of ticks, and ticks that a paused or starved node misses are not made up. Such a node therefore reads
/// its sockets before it blames a peer. Peers that exchange no messages are not pinged and never become silent.
package struct SilenceWatch: Sendable {
    package enum Effect: Sendable, Hashable {
        /// By the peer's current route.
        case ping(NodeID)
        case fellSilent(NodeID)
    }

    private struct Peer {
        var wasHeard = false
        /// Something was sent since the tick in which the peer was last heard.
        var isAwaited = false
        var quietTicks = 0

        var isSilent: Bool { self.quietTicks >= SilenceWatch.silentTicks }
    }

    private static let silentTicks = 5_000 / Detours.tickMilliseconds
    /// Most messages need no response, so a healthy peer may be quiet until it is pinged.
    private static let pingTicks = 2_000 / Detours.tickMilliseconds
    /// How much of the time before the first message counts. An idle peer has the other four seconds to respond.
    private static let idleTicksMax = 1_000 / Detours.tickMilliseconds

    private var peers: [NodeID: Peer] = [:]

    package init() {}

    package func isSilent(_ node: NodeID) -> Bool { self.peers[node]?.isSilent ?? false }

    package mutating func add(_ node: NodeID) { if self.peers[node] == nil { self.peers[node] = Peer() } }
    package mutating func remove(_ node: NodeID) { self.peers[node] = nil }

    package mutating func sending(to node: NodeID) { self.peers[node]?.isAwaited = true }

    /// Any sign of life, direct or relayed.
    ///
    /// - Returns: whether it ends a silence.
    package mutating func heard(_ node: NodeID) -> Bool {
        guard let index = self.peers.index(forKey: node) else { return false }
        let wasSilent = self.peers.values[index].isSilent
        self.peers.values[index] = Peer(wasHeard: true)
        return wasSilent
    }

    /// Call it every `Detours.tickMilliseconds`.
    package mutating func tick() -> [Effect] {
        var awaited: [NodeID] = []
        for index in self.peers.values.indices where Self.advance(&self.peers.values[index]) {
            awaited.append(self.peers.keys[index])
        }
        return awaited.sorted().compactMap { self.check($0) }
    }

    /// - Returns: whether the peer is awaited.
    private static func advance(_ peer: inout Peer) -> Bool {
        if peer.wasHeard {
            peer = Peer()
        } else if peer.isAwaited || peer.quietTicks < Self.idleTicksMax {
            peer.quietTicks += 1
        }
        return peer.isAwaited
    }

    private func check(_ node: NodeID) -> Effect? {
        guard let ticks = self.peers[node]?.quietTicks else { return nil }
        if ticks == Self.silentTicks { return .fellSilent(node) }
        return ticks.isMultiple(of: Self.pingTicks) ? .ping(node) : nil
    }
}
