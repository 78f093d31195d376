// While the link to a peer is broken, its messages go through a third node. `Detours` decides; this is its shell.

import ClusterModel
import Logging
import NIOCore
import SWIM
import Synchronization

extension PeerTransport {
    struct Relaying {
        var detours = Detours()
        var ticking: RepeatedTask?
        /// The relay of each peer, as the events have told it so far.
        var announced: [NodeID: NodeID] = [:]
        /// The process of each node whose relayed hello was accepted. Other nodes' relayed messages are dropped.
        var admitted: [NodeID: UInt64] = [:]
    }

    /// Begins to look for broken links and silent peers. Call it once every member understands `RelayMessage`; further calls
    /// do nothing.
    package func startRelaying() {
        // Pongs arrive on this loop, so a loop that was blocked does not blame the link.
        let loop = self.settings.raftLoop ?? self.group.next()
        let period = TimeAmount.milliseconds(Int64(Detours.tickMilliseconds))
        self.state.withLock { state in
            guard state.relaying.ticking == nil, !state.isShutDown else { return }
            state.relaying.ticking = loop.scheduleRepeatedTask(initialDelay: period, delay: period) { _ in
                self.stepDetours { $0.tick() }
                self.tickSilences()
            }
        }
    }

    func stepDetours(_ step: (inout Detours) -> [Detours.Effect]) {
        let effects = self.state.withLock { state in
            let effects = step(&state.relaying.detours)
            return state.relaying.ticking == nil ? [] : effects
        }
        for effect in effects {
            switch effect {
            case .ping(let node, nil): _ = self.sendDirectly([RelayMessage.ping.rawValue], to: node, on: .control)
            case .ping(let node, let relay?): self.introduce(.ping, to: node, via: relay)
            case .rerouted(let node): self.loop(of: node).execute { self.announceRoute(to: node) }
            }
        }
    }

    // MARK: Events

    /// On the peer's loop, like the events of its connections. To those who listen, a detour is a set of open connections.
    private func announceRoute(to node: NodeID) {
        let (old, new, peer) = self.state.withLock { state in
            let (old, new) = (state.relaying.announced[node], state.relaying.detours.relay(to: node))
            state.relaying.announced[node] = new
            return (old, new, state.peers[node])
        }
        guard old != new else { return }
        let open = peer?.openKinds ?? []
        let missing = ConnectionKind.allCases.filter { !open.contains($0) }
        if old != nil { for kind in missing { self.publish(.closed(node, kind)) } }
        guard let new else {
            return self.logger.info("Stopped relaying messages to a peer", metadata: ["member": "\(node.short)"])
        }
        self.logger.warning(
            "The link to a peer is broken; relaying through another node",
            metadata: ["member": "\(node.short)", "relay": "\(new.short)"])
        for kind in missing { self.publish(.opened(node, kind)) }
        peer?.abort()
    }

    func report(_ event: PeerEvent) {
        func isRelayed(_ node: NodeID) -> Bool { self.state.withLock { $0.relaying.announced[node] != nil } }
        switch event {
        case .connected(let node):
            self.stepDetours { $0.connected(node) }
            self.publish(event)
        case .closed(let node, let kind):
            self.stepDetours { $0.disconnected(node) }
            self.publish(event)
            if isRelayed(node) { self.publish(.opened(node, kind)) }
        case .refused(let node):
            // A firewall refuses too. The peer answers through its relay, so its process is not gone.
            if !isRelayed(node) { self.publish(event) }
        case .opened(let node, _):
            self.heard(node)
            self.publish(event)
        case .rejected, .met, .claimed, .outdated:
            self.publish(event)
        }
    }

    // MARK: Messages

    func send(_ message: [UInt8], to node: NodeID, via relay: NodeID, on kind: ConnectionKind) -> SendVerdict {
        self.sendDirectly(RelayMessage.forward.wrap(message, node), to: relay, on: kind)
    }

    fileprivate func received(
        _ message: [UInt8], from node: NodeID, on kind: ConnectionKind, path: any ReturnPath,
        for receiver: any PeerReceiver
    ) {
        let (isRelaying, wasSilent): (Bool, Bool) = self.state.withLock { state in
            state.relaying.detours.heard(node)
            let wasSilent = state.silences.watch.heard(node)
            return (state.relaying.ticking != nil, wasSilent)
        }
        if wasSilent { self.silenceChanged(of: node) }
        // A node that does not know the data version yet must still respond to a ping, which is a single byte.
        let isOwnMessage = isRelaying || message.count == 1
        switch isOwnMessage ? RelayMessage(of: message) : nil {
        case nil: receiver.received(message, from: node, on: kind, path: path)
        case .ping: _ = path.send([RelayMessage.pong.rawValue])
        case .pong: self.state.withLock { $0.relaying.detours.ponged(by: node, via: nil) }
        case .forward:
            guard let (destination, inner) = RelayMessage.unwrap(message) else { return }
            // Never through a further relay. What cannot be queued is lost, as on a connection that breaks.
            _ = self.sendDirectly(RelayMessage.forwarded.wrap(inner, node), to: destination, on: kind)
        case .forwarded:
            guard let (origin, inner) = RelayMessage.unwrap(message) else { return }
            self.received(inner, from: origin, via: node, on: kind, for: receiver)
        }
    }

    private func received(
        _ message: [UInt8], from node: NodeID, via relay: NodeID, on kind: ConnectionKind,
        for receiver: any PeerReceiver
    ) {
        switch RelayMessage(of: message) {
        case nil:
            guard self.state.withLock({ $0.relaying.admitted[node] != nil }) else { return }
            self.heard(node)
            self.stepDetours { $0.heard(node, via: relay) }
            let path = RelayedPath(transport: self, node: node, relay: relay, kind: kind)
            receiver.received(message, from: node, on: kind, path: path)
        case .ping:
            guard self.admit(node, by: message, asAcceptor: true) else { return }
            self.introduce(.pong, to: node, via: relay)
            self.stepDetours { $0.pinged(by: node, via: relay) }
        case .pong:
            guard self.admit(node, by: message, asAcceptor: false) else { return }
            self.state.withLock { $0.relaying.detours.ponged(by: node, via: relay) }
        case .forward, .forwarded:
            break
        }
    }

    // MARK: Hellos

    func introduce(_ probe: RelayMessage, to node: NodeID, via relay: NodeID) {
        let (own, directory) = self.state.withLock { ($0.hello(.carry(.control), self.settings), $0.directory) }
        var hello = own
        hello.checksRuns = directory.runHistory != nil
        hello.remembered = directory.lastMark(of: node)
        _ = self.send([probe.rawValue] + hello.encoded, to: node, via: relay, on: .control)
    }

    /// Judges a relayed hello as a handshake would, so that a detour admits no removed, cloned or rolled-back node.
    private func admit(_ node: NodeID, by probe: [UInt8], asAcceptor: Bool) -> Bool {
        guard let hello = try? PeerHello(bytes: Array(probe.dropFirst()), speaking: .current),
            case .member(let cluster, node, let boot) = hello.standing, cluster == self.standing.cluster
        else { return false }
        var start = PeerStart(boot: boot, nonce: hello.nonce, address: hello.address)
        (start.checksRuns, start.remembered) = (hello.checksRuns, hello.remembered)
        guard self.judge(node, start, asAcceptor: asAcceptor) == .accepted else { return false }
        self.heard(node)
        let previous = self.state.withLock { $0.relaying.admitted.updateValue(hello.nonce, forKey: node) }
        if previous != hello.nonce { self.publish(.met(node, hello, .control)) }
        return true
    }
}

/// Takes the relay's own messages out of what arrives for `receiver`.
final class RelayingReceiver: PeerReceiver {
    private let transport: PeerTransport
    private let receiver: any PeerReceiver

    init(_ transport: PeerTransport, for receiver: any PeerReceiver) {
        self.transport = transport
        self.receiver = receiver
    }

    func received(_ message: [UInt8], from node: NodeID, on kind: ConnectionKind, path: any ReturnPath) {
        self.transport.received(message, from: node, on: kind, path: path, for: self.receiver)
    }

    func peerChanged(_ event: PeerEvent) { self.receiver.peerChanged(event) }
}

private struct RelayedPath: ReturnPath {
    let transport: PeerTransport
    let node: NodeID
    let relay: NodeID
    let kind: ConnectionKind

    func send(_ message: [UInt8]) -> SendVerdict {
        self.transport.send(message, to: self.node, via: self.relay, on: self.kind)
    }
}
