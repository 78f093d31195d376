import ClusterModel
import Dispatch
import Logging
import NIOCore

/// Finds peer addresses that lead to loopback by mistake. Debian's installer maps a machine's own name to 127.0.1.1.
package struct LoopbackPeers: Sendable {
    package struct Mistake: Sendable {
        package let reason: String
        package let advice: String
    }

    private let settings: ServeSettings

    package init(settings: ServeSettings) { self.settings = settings }

    func warn(_ logger: Logger) async {
        for mistake in await self.mistakes() {
            logger.warning(
                "A peer address leads to loopback",
                metadata: ["reason": "\(mistake.reason)", "advice": "\(mistake.advice)"])
        }
    }

    /// - Parameter members: the addresses of known peers, besides the seeds.
    package func mistakes(members: [PeerAddress] = []) async -> [Mistake] {
        let listen = self.settings.peerListen
        // A node that listens on all interfaces may advertise a name that is loopback on its own machine.
        let own = self.settings.peerAdvertise ?? listen
        let peers = Set(self.settings.seeds + members).subtracting([own, listen]).sorted { "\($0)" < "\($1)" }
        let lookups = await Self.resolve(Set(([listen] + peers).map(\.host)))
        var mistakes: [Mistake] = []
        if case .loopback(let address) = lookups[listen.host] {
            let name = Self.meansLoopback(own.host) ? "NAME:\(listen.port)" : "\(own)"
            let advice = "Set --peer-listen to 0.0.0.0:\(listen.port) and --peer-advertise to \(name)."
            if !Self.meansLoopback(listen.host) {
                let reason =
                    "--peer-listen \(listen) resolves to the loopback address \(address), "
                    + "so other machines cannot reach this node."
                mistakes.append(Mistake(reason: reason, advice: advice))
            } else if Self.meansLoopback(own.host), let peer = peers.first(where: { lookups[$0.host] == .elsewhere }) {
                let reason = "--peer-listen \(listen) is a loopback address, so \(peer) cannot reach this node."
                mistakes.append(Mistake(reason: reason, advice: advice))
            }
        }
        for peer in peers where !Self.meansLoopback(peer.host) {
            guard case .loopback(let address) = lookups[peer.host] else { continue }
            mistakes.append(
                Mistake(
                    reason: "The peer \(peer) resolves to the loopback address \(address) on this machine.",
                    advice: "Correct /etc/hosts or DNS. If that is this node, write it as \(own) in --seeds."))
        }
        return mistakes
    }

    private enum Lookup: Equatable {
        case loopback(String)
        case elsewhere
    }

    /// Whoever writes such a host wants loopback, as for several nodes on one machine.
    private static func meansLoopback(_ host: String) -> Bool {
        if let address = try? SocketAddress(ipAddress: host, port: 0) { return Self.lookup(address) != .elsewhere }
        return ["localhost", "ip6-localhost"].contains(host) || host.hasSuffix(".localhost")
    }

    private static func lookup(_ address: SocketAddress) -> Lookup {
        guard let text = address.ipAddress, text.hasPrefix("127.") || text == "::1" else { return .elsewhere }
        return .loopback(text)
    }

    /// Leaves out names that do not resolve: connecting to them reports that.
    private static func resolve(_ hosts: Set<String>) async -> [String: Lookup] {
        await withCheckedContinuation { result in
            // The resolver blocks.
            DispatchQueue(label: "roost.lookup").async {
                var lookups: [String: Lookup] = [:]
                for host in hosts {
                    lookups[host] = (try? SocketAddress.makeAddressResolvingHost(host, port: 0)).map(Self.lookup)
                }
                result.resume(returning: lookups)
            }
        }
    }
}
