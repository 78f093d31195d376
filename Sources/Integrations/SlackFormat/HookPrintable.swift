import JSON

extension JSONValue {
    /// The same without what no reader sees: colour codes of terminals and other control characters in its texts.
    ///
    /// Line ends and tabs stay.
    package var printable: JSONValue {
        switch self {
        case .null, .bool, .integer, .number: self
        case .string(let text): .string(Self.streamSafe(Self.printable(text)))
        case .array(let values): .array(values.map(\.printable))
        case .object(let object):
            .object(JSONObject(object.members.map { .init(name: $0.name, value: $0.value.printable) }))
        }
    }

    private static let escape: UInt8 = 0x1B

    private static func isControl(_ byte: UInt8) -> Bool {
        byte < 0x20 && byte != 0x09 && byte != 0x0A && byte != 0x0D || byte == 0x7F
    }

    private static func printable(_ text: String) -> String {
        guard text.utf8.contains(where: Self.isControl) else { return text }
        let bytes = Array(text.utf8)
        var kept: [UInt8] = []
        kept.reserveCapacity(bytes.count)
        var place = 0
        while place < bytes.count {
            if bytes[place] == Self.escape, place + 1 < bytes.count, bytes[place + 1] == UInt8(ascii: "[") {
                place = Self.end(ofSequence: bytes, from: place + 2)
                continue
            }
            if !Self.isControl(bytes[place]) { kept.append(bytes[place]) }
            place += 1
        }
        return String(decoding: kept, as: UTF8.self)
    }

    /// Swift compares strings in their canonical form, whose cost is quadratic in a run of combining marks. An invisible
    /// joiner after every 30 marks bounds the runs (Unicode's Stream-Safe Text Format, UAX 15).
    private static func streamSafe(_ text: String) -> String {
        // No combining mark begins with a lower byte.
        guard text.utf8.contains(where: { $0 >= 0xCC }) else { return text }
        var safe = String.UnicodeScalarView()
        var run = 0
        for scalar in text.unicodeScalars {
            // The three Tibetan vowels decompose into marks.
            let isMark =
                scalar.properties.canonicalCombiningClass != .notReordered
                || [0xF73, 0xF75, 0xF81].contains(scalar.value)
            run = isMark ? run + 1 : 0
            if run > 30 {
                safe.append("\u{34F}")
                run = 1
            }
            safe.append(scalar)
        }
        return String(safe)
    }

    /// Parameters and one letter, as in `ESC[1;31m` (ECMA-48).
    private static func end(ofSequence bytes: [UInt8], from start: Int) -> Int {
        var end = start
        while end < bytes.count, (0x20...0x3F).contains(bytes[end]) { end += 1 }
        return end < bytes.count && (0x40...0x7E).contains(bytes[end]) ? end + 1 : end
    }
}
