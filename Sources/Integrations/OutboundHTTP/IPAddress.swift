import Glibc

/// An IP address as a number, so that every way to write it falls under the same rule.
package enum IPAddress: Hashable, Sendable {
    case v4(UInt32)
    case v6(UInt128)

    /// The usual forms only: `192.0.2.1`, `2001:db8::1`.
    package init?(_ text: String) {
        var (four, six) = (UInt32(0), UInt128(0))
        if inet_pton(AF_INET, text, &four) == 1 {
            self = .v4(UInt32(bigEndian: four))
        } else if inet_pton(AF_INET6, text, &six) == 1 {
            self = .v6(UInt128(bigEndian: six))
        } else {
            return nil
        }
    }

    /// From one to four numbers, each decimal, octal (`0177`) or hexadecimal (`0x7f`), as browsers and C libraries read
    /// them; the last one fills what is left.
    init?(numbers text: String) {
        let parts = text.split(separator: ".", omittingEmptySubsequences: false)
        guard 1...4 ~= parts.count else { return nil }
        var value: UInt64 = 0
        for (index, part) in parts.enumerated() {
            guard let number = Self.number(part) else { return nil }
            let bytes = index == parts.count - 1 ? 4 - index : 1
            guard number < 1 << (8 * UInt64(bytes)) else { return nil }
            value = value << (8 * UInt64(bytes)) | number
        }
        self = .v4(UInt32(value))
    }

    private static func number(_ part: Substring) -> UInt64? {
        guard let first = part.first, first.isNumber else { return nil }
        if part.lowercased().hasPrefix("0x") {
            return part.count == 2 ? 0 : part.dropFirst(2).first == "+" ? nil : UInt64(part.dropFirst(2), radix: 16)
        }
        return UInt64(part, radix: part.hasPrefix("0") ? 8 : 10)
    }

    /// Whether both addresses are of one family and agree in their first `bits` bits.
    func sharesPrefix(_ bits: Int, with other: IPAddress) -> Bool {
        switch (self, other) {
        case (.v4(let left), .v4(let right)): (left ^ right) >> (32 - bits) == 0
        case (.v6(let left), .v6(let right)): (left ^ right) >> (128 - bits) == 0
        case (.v4, .v6), (.v6, .v4): false
        }
    }

    /// In network order.
    var bytes: [UInt8] {
        switch self {
        case .v4(let value): withUnsafeBytes(of: value.bigEndian) { Array($0) }
        case .v6(let value): withUnsafeBytes(of: value.bigEndian) { Array($0) }
        }
    }
}

extension IPAddress: CustomStringConvertible {
    package var description: String {
        var text = [CChar](repeating: 0, count: Int(INET6_ADDRSTRLEN))
        let family = if case .v4 = self { AF_INET } else { AF_INET6 }
        // Fails only where the room is too small.
        precondition(inet_ntop(family, self.bytes, &text, socklen_t(text.count)) != nil)
        return String(decoding: text.prefix { $0 != 0 }.map(UInt8.init(bitPattern:)), as: UTF8.self)
    }
}
