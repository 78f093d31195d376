/// Addresses that are not somebody's on the internet: IANA's registries of special purposes, and services that clouds
/// offer to their machines under public addresses.
struct AddressRange {
    let start: IPAddress
    let prefixBits: Int
    /// As in "10.0.0.7 is a private address".
    let kind: String

    /// What is special about an address; nil for one that a webhook may reach.
    static func kind(of address: IPAddress) -> String? {
        // DNS64 gives an IPv6-only node such an address for every IPv4-only host (RFC 6052).
        if case .v6(let value) = address, self.nat64.contains(address),
            self.kind(of: .v4(UInt32(truncatingIfNeeded: value))) == nil
        {
            return nil
        }
        if let range = self.all.first(where: { $0.contains(address) }) { return range.kind }
        // Of IPv6, only this block is given out.
        if case .v6(let value) = address, value >> 125 != 1 { return "a reserved address" }
        return nil
    }

    /// Whether only an exact `--webhook-allow` entry may open the address. A wide range must not include a cloud's
    /// credential service by accident, in any spelling.
    static func isExcludedFromRanges(_ address: IPAddress) -> Bool {
        ["a metadata address", "a link-local address", "an IPv4 address in IPv6 form"].contains(self.kind(of: address))
    }

    func contains(_ address: IPAddress) -> Bool { address.sharesPrefix(self.prefixBits, with: self.start) }

    private init(_ start: String, _ prefixBits: Int, _ kind: String) {
        guard let start = IPAddress(start) else { preconditionFailure("\(start) is no address") }
        self.start = start
        self.prefixBits = prefixBits
        self.kind = kind
    }

    private static let nat64 = AddressRange("64:ff9b::", 96, "an IPv4 address in IPv6 form")
    private static let all = [
        AddressRange("169.254.169.254", 32, "a metadata address"),
        AddressRange("100.100.100.200", 32, "a metadata address"),
        AddressRange("168.63.129.16", 32, "a metadata address"),
        AddressRange("192.0.0.192", 32, "a metadata address"),
        AddressRange("fd00:ec2::254", 128, "a metadata address"),
        AddressRange("0.0.0.0", 8, "an unspecified address"),
        AddressRange("10.0.0.0", 8, "a private address"),
        AddressRange("172.16.0.0", 12, "a private address"),
        AddressRange("192.168.0.0", 16, "a private address"),
        AddressRange("100.64.0.0", 10, "a carrier's internal address"),
        AddressRange("127.0.0.0", 8, "a loopback address"),
        AddressRange("169.254.0.0", 16, "a link-local address"),
        AddressRange("192.0.0.0", 24, "a reserved address"),
        AddressRange("192.88.99.0", 24, "a reserved address"),
        AddressRange("192.0.2.0", 24, "a documentation address"),
        AddressRange("198.51.100.0", 24, "a documentation address"),
        AddressRange("203.0.113.0", 24, "a documentation address"),
        AddressRange("198.18.0.0", 15, "a benchmark address"),
        AddressRange("224.0.0.0", 4, "a multicast address"),
        AddressRange("240.0.0.0", 4, "a reserved address"),
        AddressRange("::", 128, "an unspecified address"),
        AddressRange("::1", 128, "a loopback address"),
        AddressRange("::", 96, "an IPv4 address in IPv6 form"),
        AddressRange("::ffff:0:0", 96, "an IPv4 address in IPv6 form"),
        AddressRange("::ffff:0:0:0", 96, "an IPv4 address in IPv6 form"),
        Self.nat64,
        AddressRange("64:ff9b:1::", 48, "an IPv4 address in IPv6 form"),
        AddressRange("2001::", 32, "an IPv4 address in IPv6 form"),
        AddressRange("2002::", 16, "an IPv4 address in IPv6 form"),
        AddressRange("2001:2::", 48, "a benchmark address"),
        AddressRange("2001::", 23, "a reserved address"),
        AddressRange("2001:db8::", 32, "a documentation address"),
        AddressRange("3fff::", 20, "a documentation address"),
        AddressRange("fc00::", 7, "a private address"),
        AddressRange("fec0::", 10, "a private address"),
        AddressRange("fe80::", 10, "a link-local address"),
        AddressRange("ff00::", 8, "a multicast address"),
    ]
}
