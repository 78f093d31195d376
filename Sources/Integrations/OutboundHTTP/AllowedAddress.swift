import ClusterModel

/// An item of `--webhook-allow`: an address or a CIDR range, with a port, that webhooks may reach even if it is private
/// and without encryption.
package struct AllowedAddress: Hashable, Sendable {
    package let address: IPAddress
    /// nil for a single address.
    package let prefixBits: Int?
    package let port: UInt16

    /// Parses `IP:PORT`, `IP/BITS:PORT`, `[v6]:PORT` or `[v6/BITS]:PORT`. Host names are not accepted, because whoever
    /// controls a name could point it anywhere.
    package init?(_ text: some StringProtocol) {
        guard let pair = PeerAddress(text) else { return nil }
        let parts = pair.host.split(separator: "/", maxSplits: 1, omittingEmptySubsequences: false)
        guard let address = IPAddress(String(parts[0])) else { return nil }
        var prefixBits: Int?
        if parts.count == 2 {
            guard parts[1].utf8.allSatisfy({ 0x30...0x39 ~= $0 }), let bits = Int(parts[1]),
                bits <= address.bytes.count * 8
            else { return nil }
            prefixBits = bits
        }
        self.init(address: address, prefixBits: prefixBits, port: pair.port)
    }

    init(address: IPAddress, prefixBits: Int? = nil, port: UInt16) {
        self.address = address
        self.prefixBits = prefixBits
        self.port = port
    }

    func allows(_ address: IPAddress, port: UInt16) -> Bool {
        guard port == self.port else { return false }
        guard let bits = self.prefixBits else { return address == self.address }
        return address.sharesPrefix(bits, with: self.address) && !AddressRange.isExcludedFromRanges(address)
    }
}

extension AllowedAddress: CustomStringConvertible {
    package var description: String {
        PeerAddress(host: "\(self.address)\(self.prefixBits.map { "/\($0)" } ?? "")", port: self.port).description
    }
}
