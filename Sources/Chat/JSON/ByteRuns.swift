// Scans of texts, eight bytes a step: every message passes them on its way in and out.

extension UnsafeBufferPointer<UInt8> {
    /// The first place from `start` on whose byte a JSON string must escape; `count` when there is none.
    func endOfUnescaped(from start: Int) -> Int {
        var place = start
        while place + 8 <= self.count {
            let word = UnsafeRawBufferPointer(self).loadUnaligned(fromByteOffset: place, as: UInt64.self)
            if word.hasByte(below: 0x20) || word.hasByte(UInt8(ascii: "\"")) || word.hasByte(UInt8(ascii: "\\")) {
                break
            }
            place += 8
        }
        while place < self.count, self[place] >= 0x20, self[place] != UInt8(ascii: "\""),
            self[place] != UInt8(ascii: "\\")
        {
            place += 1
        }
        return place
    }
}

extension String {
    package func contains(byte: UInt8) -> Bool {
        var text = self
        return text.withUTF8 { utf8 in
            var place = 0
            while place + 8 <= utf8.count {
                let word = UnsafeRawBufferPointer(utf8).loadUnaligned(fromByteOffset: place, as: UInt64.self)
                if word.hasByte(byte) { return true }
                place += 8
            }
            return utf8[place...].contains(byte)
        }
    }

    /// Equality without Unicode's canonical equivalence, which takes quadratic time on a stranger's combining marks.
    func hasSameBytes(as other: String) -> Bool {
        self.utf8.count == other.utf8.count && self.utf8.elementsEqual(other.utf8)
    }
}

extension UInt64 {
    private static var ones: UInt64 { 0x0101_0101_0101_0101 }

    /// Only a byte below `limit`, which is at most 128, gains its top bit by the subtraction.
    fileprivate func hasByte(below limit: UInt8) -> Bool {
        (self &- Self.ones &* UInt64(limit)) & ~self & (Self.ones << 7) != 0
    }

    fileprivate func hasByte(_ byte: UInt8) -> Bool { (self ^ (Self.ones &* UInt64(byte))).hasByte(below: 1) }
}
