/// Hexadecimal text. It is written in lower case, and read in either.
package enum Hexadecimal {
    /// - Parameter value: below 16.
    package static func digit(_ value: UInt8) -> UInt8 {
        value < 10 ? UInt8(ascii: "0") + value : UInt8(ascii: "a") + value - 10
    }

    package static func value(of digit: UInt8) -> UInt8? {
        switch digit {
        case UInt8(ascii: "0")...UInt8(ascii: "9"): digit - UInt8(ascii: "0")
        case UInt8(ascii: "a")...UInt8(ascii: "f"): digit - UInt8(ascii: "a") + 10
        case UInt8(ascii: "A")...UInt8(ascii: "F"): digit - UInt8(ascii: "A") + 10
        default: nil
        }
    }

    /// Two digits for each byte.
    package static func text(_ bytes: some Sequence<UInt8>) -> String {
        let bytes = Array(bytes)
        return String(unsafeUninitializedCapacity: 2 * bytes.count) { text in
            for (index, byte) in bytes.enumerated() {
                (text[2 * index], text[2 * index + 1]) = (Self.digit(byte >> 4), Self.digit(byte & 15))
            }
            return 2 * bytes.count
        }
    }

    /// 16 digits.
    package static func text(_ value: UInt64) -> String {
        let digits = String(value, radix: 16)
        return String(repeating: "0", count: 16 - digits.count) + digits
    }

    /// - Returns: nil unless `text` is an even number of digits.
    package static func bytes(_ text: some Collection<UInt8>) -> [UInt8]? {
        let values = Array(text).compactMap(Self.value)
        guard values.count == text.count, values.count.isMultiple(of: 2) else { return nil }
        return stride(from: 0, to: values.count, by: 2).map { values[$0] << 4 | values[$0 + 1] }
    }

    /// An id has one text, so upper case is refused.
    static func words(_ text: some StringProtocol, count: Int) -> [UInt64]? {
        guard text.utf8.count == 16 * count, !text.utf8.contains(where: { 0x41...0x46 ~= $0 }),
            let bytes = Self.bytes(text.utf8)
        else { return nil }
        return (0..<count).map { bytes.dropFirst(8 * $0).prefix(8).reduce(0) { $0 << 8 | UInt64($1) } }
    }
}
