import Identity
import NIOCore

/// Where a request came from, after the headers of trusted proxies were applied.
package struct RequestSource: Hashable, Sendable {
    package var address = ClientAddress.unknown
    /// `http` or `https` as a trusted proxy reported it; nil without such a report.
    package var scheme: String?
    /// Whether a trusted proxy forwarded the request.
    var isForwarded = false
}

/// The reverse proxies whose `X-Forwarded-For` and `X-Forwarded-Proto` headers are believed.
package struct TrustedProxies: Hashable, Sendable {
    /// An address range in CIDR notation, or a single address.
    package struct Network: Hashable, Sendable, CustomStringConvertible {
        private let base: ClientAddress
        private let hostBits: Int
        package let description: String

        package init?(_ text: String) {
            let parts = text.split(separator: "/", maxSplits: 1, omittingEmptySubsequences: false)
            guard let base = ClientAddress(parts[0]) else { return nil }
            let width = parts[0].contains(":") ? 128 : 32
            guard let prefix = parts.count == 1 ? width : decimal(parts[1]), prefix <= width else { return nil }
            self.base = base
            self.hostBits = width - prefix
            self.description = text
        }

        package func contains(_ address: ClientAddress) -> Bool {
            // IPv4 addresses are stored inside the IPv6 range, but `::/0` must not include them.
            self.base.isIPv4 == address.isIPv4 && (self.base.bits ^ address.bits) >> self.hostBits == 0
        }
    }

    package let networks: [Network]

    package init(_ networks: [Network] = []) { self.networks = networks }

    package func contains(_ address: ClientAddress) -> Bool { self.networks.contains { $0.contains(address) } }

    /// Finds the client of a request: the rightmost forwarded address that is not a trusted proxy.
    ///
    /// - Parameters:
    ///   - forwardedFor: the values of all `X-Forwarded-For` lines, in order.
    ///   - forwardedProto: the values of all `X-Forwarded-Proto` lines, in order.
    package func source(
        peer: ClientAddress, forwardedFor: @autoclosure () -> [String], forwardedProto: @autoclosure () -> [String]
    ) -> RequestSource {
        guard self.contains(peer) else { return RequestSource(address: peer) }
        let (hops, schemes) = (Self.elements(of: forwardedFor()), Self.elements(of: forwardedProto()))
        var client = peer
        var hopsRead = 0
        for hop in hops.reversed() {
            // No trusted proxy vouches for what is left of an unreadable entry, so the last proxy is the client.
            guard self.contains(client), let address = Self.address(hop) else { break }
            client = address
            hopsRead += 1
        }
        // Most proxies replace the scheme. Where they append to it, the client's entry is as deep as its address.
        let scheme = schemes.suffix(max(hopsRead, 1)).first.flatMap(Self.scheme)
        return RequestSource(address: client, scheme: scheme, isForwarded: !hops.isEmpty || !schemes.isEmpty)
    }

    private static func elements(of lines: [String]) -> [Substring] {
        lines.flatMap { $0.split(separator: ",") }.map(\.trimmingSpaces).filter { !$0.isEmpty }
    }

    /// Reads `192.0.2.1`, `192.0.2.1:443`, `2001:db8::1`, `[2001:db8::1]:443` or `fe80::1%eth0`.
    private static func address(_ hop: Substring) -> ClientAddress? {
        var host = hop
        let hasPort = hop.hasPrefix("[") ? !hop.hasSuffix("]") : hop.count { $0 == ":" } == 1
        if hasPort {
            guard let colon = hop.lastIndex(of: ":"), let port = decimal(hop[colon...].dropFirst()), port <= UInt16.max
            else { return nil }
            host = hop[..<colon]
        }
        if host.hasPrefix("["), host.hasSuffix("]") { host = host.dropFirst().dropLast() }
        return ClientAddress(host.contains(":") ? host.prefix { $0 != "%" } : host)
    }

    private static func scheme(_ text: Substring) -> String? {
        // Traefik reports WebSocket handshakes as ws and wss.
        switch text.lowercased() {
        case "https", "wss": "https"
        case "http", "ws": "http"
        default: nil
        }
    }
}

/// A number without a sign.
private func decimal(_ text: Substring) -> Int? { text.allSatisfy(\.isNumber) ? Int(text) : nil }

extension ClientAddress {
    package init(_ peer: SocketAddress?) {
        // In a `sockaddr` an IPv4 address is at offset 4 and an IPv6 address at offset 8, both in network order.
        func bits(at offset: Int, count: Int) -> UInt128 {
            peer?.withSockAddr { pointer, size in
                UnsafeRawBufferPointer(start: pointer, count: size).dropFirst(offset).prefix(count)
                    .reduce(into: UInt128(0)) { $0 = $0 << 8 | UInt128($1) }
            } ?? 0
        }
        switch peer {
        case .v4: self.init(v4: UInt32(bits(at: 4, count: 4)))
        case .v6: self.init(bits: bits(at: 8, count: 16))
        case .unixDomainSocket, nil: self = .unknown
        }
    }
}
