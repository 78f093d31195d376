// A silent peer counts as disconnected. `SilenceWatch` decides; this is its shell.
//
// The connections stay open. The peer is then back with its first message, and a node that is only overloaded is spared
// eight handshakes with each of its peers.

import ClusterModel
import Logging
import NIOCore
import SWIM
import Synchronization

extension PeerTransport {
    struct Silences {
        var watch = SilenceWatch()
        /// The peers whose connections were reported as closed because of their silence.
        var announced: Set<NodeID> = []

        /// Only after the announcement, so that every refused message is followed by an `opened` event.
        func refusesMessages(to node: NodeID) -> Bool { self.announced.contains(node) && self.watch.isSilent(node) }
    }

    /// Checks a peer that is suspected to have failed. The transport notices silence only after it has sent something.
    package func verify(_ node: NodeID) {
        guard self.state.withLock({ $0.relaying.ticking != nil }) else { return }
        self.state.withLock { $0.silences.watch.sending(to: node) }
        self.ping(node)
    }

    func tickSilences() {
        for effect in self.state.withLock({ $0.silences.watch.tick() }) {
            switch effect {
            case .ping(let node): self.ping(node)
            case .fellSilent(let node): self.silenceChanged(of: node)
            }
        }
    }

    func heard(_ node: NodeID) {
        if self.state.withLock({ $0.silences.watch.heard(node) }) { self.silenceChanged(of: node) }
    }

    func silenceChanged(of node: NodeID) { self.loop(of: node).execute { self.announceSilence(of: node) } }

    /// Whether `event` is about a connection that already counts as closed. On the peer's loop.
    func isHiddenBySilence(_ event: PeerEvent) -> Bool {
        switch event {
        case .opened(let node, _), .closed(let node, _), .connected(let node):
            return self.state.withLock { $0.silences.announced.contains(node) }
        case .refused, .rejected, .met, .claimed, .outdated:
            return false
        }
    }

    private func ping(_ node: NodeID) {
        if let relay = self.state.withLock({ $0.relaying.detours.relay(to: node) }) {
            self.introduce(.ping, to: node, via: relay)
        } else {
            _ = self.sendDirectly([RelayMessage.ping.rawValue], to: node, on: .control)
        }
    }

    /// On the peer's loop, like the events of its connections.
    private func announceSilence(of node: NodeID) {
        let (peer, isRelayed) = self.state.withLock { ($0.peers[node], $0.relaying.announced[node] != nil) }
        let direct: [ConnectionKind] = peer?.openKinds ?? []
        let open: [ConnectionKind] = isRelayed ? Array(ConnectionKind.allCases) : direct
        let (wasSilent, isSilent): (Bool, Bool) = self.state.withLock { state in
            let wasSilent = state.silences.announced.contains(node)
            // A peer without a connection is disconnected already.
            let isSilent = state.silences.watch.isSilent(node) && (wasSilent || !open.isEmpty)
            if isSilent { state.silences.announced.insert(node) } else { state.silences.announced.remove(node) }
            if isSilent, !wasSilent { state.statistics.silences += 1 }
            return (wasSilent, isSilent)
        }
        guard isSilent != wasSilent else { return }
        if isSilent {
            self.logger.warning(
                "A peer is silent; treating it as disconnected", metadata: ["member": "\(node.short)"])
            for kind in open { self.deliver(.closed(node, kind)) }
        } else if peer != nil {
            self.logger.info("A silent peer responds again", metadata: ["member": "\(node.short)"])
            for kind in open { self.deliver(.opened(node, kind)) }
            if direct.count == ConnectionKind.allCases.count { self.deliver(.connected(node)) }
        }
    }
}
