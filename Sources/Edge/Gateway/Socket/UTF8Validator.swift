/// Whether bytes that come in pieces are UTF-8 (RFC 3629): no overlong forms, no surrogates, nothing above U+10FFFF.
/// Says no at the first byte that can not be right, which is what a socket wants to know.
struct UTF8Validator: Sendable {
    /// Continuation bytes that are still to come, and the range of the next one.
    private var missing: UInt8 = 0
    private var lowest: UInt8 = 0x80
    private var highest: UInt8 = 0xBF

    /// No character is half done.
    var isAtBoundary: Bool { self.missing == 0 }

    /// - Returns: false when `bytes` can not go on what came before.
    mutating func accept(_ bytes: some Sequence<UInt8>) -> Bool {
        // Without an early exit the compiler turns this into vector instructions.
        let bits = bytes.withContiguousStorageIfAvailable { $0.reduce(0, |) }
        if self.missing == 0, let bits, bits < 0x80 { return true }
        for byte in bytes {
            if self.missing == 0, byte < 0x80 { continue }
            guard self.accept(byte) else { return false }
        }
        return true
    }

    private mutating func accept(_ byte: UInt8) -> Bool {
        guard self.missing == 0 else {
            guard byte >= self.lowest, byte <= self.highest else { return false }
            self.missing -= 1
            (self.lowest, self.highest) = (0x80, 0xBF)
            return true
        }
        switch byte {
        case 0xC2...0xDF: self.missing = 1
        case 0xE0: (self.missing, self.lowest) = (2, 0xA0)
        case 0xED: (self.missing, self.highest) = (2, 0x9F)
        case 0xE1...0xEF: self.missing = 2
        case 0xF0: (self.missing, self.lowest) = (3, 0x90)
        case 0xF1...0xF3: self.missing = 3
        case 0xF4: (self.missing, self.highest) = (3, 0x8F)
        default: return false
        }
        return true
    }
}
