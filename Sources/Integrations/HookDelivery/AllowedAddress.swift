import ClusterModel

/// One address that the operator lets webhooks reach although the rule refuses it, and without encryption:
/// an item of `--webhook-allow`.
package struct AllowedAddress: Hashable, Sendable {
    package let address: IPAddress
    package let port: UInt16

    /// - Returns: nil for text that is not `IP:PORT` or `[v6]:PORT`. Names are not taken: what they mean may change.
    package init?(_ text: some StringProtocol) {
        guard let pair = PeerAddress(text), let address = IPAddress(pair.host) else { return nil }
        self.init(address: address, port: pair.port)
    }

    init(address: IPAddress, port: UInt16) {
        self.address = address
        self.port = port
    }
}

extension AllowedAddress: CustomStringConvertible {
    package var description: String { PeerAddress(host: "\(self.address)", port: self.port).description }
}
