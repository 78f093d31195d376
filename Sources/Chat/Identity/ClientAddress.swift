import Glibc

/// The IP address of a client. An IPv4 address and its IPv4-mapped IPv6 form are the same value.
package struct ClientAddress: Hashable, Sendable {
    /// What limits per address count: one IPv4 address, or one IPv6 /64, which is what a single customer gets.
    package struct LimitKey: Hashable, Sendable {
        fileprivate let bits: UInt128
    }

    /// The address in IPv6 form, so IPv4 is `::ffff:a.b.c.d`.
    package let bits: UInt128

    /// For a connection whose peer has no IP address.
    package static let unknown = ClientAddress(bits: 0)

    package init(bits: UInt128) { self.bits = bits }
    package init(v4: UInt32) { self.bits = 0xFFFF << 32 | UInt128(v4) }

    /// Parses `192.0.2.1` or `2001:db8::1`.
    package init?(_ text: some StringProtocol) {
        guard text.utf8.count < INET6_ADDRSTRLEN, !text.utf8.contains(0) else { return nil }
        let text = String(text)
        var (v4, v6) = (UInt32(0), UInt128(0))
        if inet_pton(AF_INET, text, &v4) == 1 {
            self.init(v4: UInt32(bigEndian: v4))
        } else if inet_pton(AF_INET6, text, &v6) == 1 {
            self.init(bits: UInt128(bigEndian: v6))
        } else {
            return nil
        }
    }

    package var isIPv4: Bool { self.bits >> 32 == 0xFFFF }
    package var limitKey: LimitKey { LimitKey(bits: self.isIPv4 ? self.bits : (self.bits >> 64) << 64) }
}

extension ClientAddress: CustomStringConvertible {
    package var description: String {
        let bytes = withUnsafeBytes(of: self.bits.bigEndian) { Array($0.suffix(self.isIPv4 ? 4 : 16)) }
        var text = [CChar](repeating: 0, count: Int(INET6_ADDRSTRLEN))
        // Cannot fail: the buffer holds the longest address.
        _ = inet_ntop(self.isIPv4 ? AF_INET : AF_INET6, bytes, &text, socklen_t(text.count))
        return String(decoding: text.prefix { $0 != 0 }.map(UInt8.init(bitPattern:)), as: UTF8.self)
    }
}
