import ClusterModel

/// Repairs JSON that a script made by pasting text between quotes. It runs in linear time.
///
/// It handles raw line breaks, backslashes that start no escape, half surrogate pairs, single quotes and trailing commas.
/// An unescaped quote inside a string is ambiguous and stays an error.
package struct JSONRepair {
    private let input: [UInt8]
    private var place = 0
    private var output: [UInt8] = []
    /// The quote that opened the current string.
    private var quote: UInt8?
    /// The end of the last Windows path, and whether its backslashes are text.
    private var path = (end: 0, isLiteral: false)

    private static let backslash = UInt8(ascii: "\\")
    private static let doubleQuote = UInt8(ascii: "\"")
    private static let singleQuote = UInt8(ascii: "'")

    package static func repaired(_ input: [UInt8]) -> [UInt8] {
        var repair = JSONRepair(input)
        while repair.place < input.count { repair.step() }
        return repair.output
    }

    /// The offset in `input` that corresponds to an offset in its repaired form.
    static func offset(in input: [UInt8], ofRepaired offset: Int) -> Int {
        var repair = JSONRepair(input)
        while repair.place < input.count, repair.output.count < offset { repair.step() }
        return repair.place
    }

    private init(_ input: [UInt8]) { self.input = input }

    private mutating func step() {
        let byte = self.input[self.place]
        switch (byte, self.quote) {
        case (Self.doubleQuote, nil), (Self.singleQuote, nil):
            self.quote = byte
            self.write("\"", for: 1)
        case (UInt8(ascii: ","), nil):
            let next = self.input[(self.place + 1)...].first { $0 > 0x20 }
            self.write(next == UInt8(ascii: "}") || next == UInt8(ascii: "]") ? "" : ",", for: 1)
        case (_, nil): self.copy(1)
        case (_, .some(byte)):
            self.quote = nil
            self.write("\"", for: 1)
        case (Self.doubleQuote, _): self.write("\\\"", for: 1)
        case (Self.backslash, _): self.escape()
        case (0..<0x20, _): self.write("\\u00" + Hexadecimal.text([byte]), for: 1)
        default: self.copy(1)
        }
    }

    private mutating func escape() {
        let next = self.byte(self.place + 1)
        if self.place >= self.path.end, self.isAfterDrive { self.path = self.readPath() }
        if self.place < self.path.end, self.path.isLiteral, next != Self.backslash { return self.write("\\\\", for: 1) }
        if next == Self.singleQuote { return self.write("'", for: 2) }
        guard self.isEscape(at: self.place) else { return self.write("\\\\", for: 1) }
        guard let unit = self.unit(at: self.place), (0xD800...0xDFFF).contains(unit) else { return self.copy(2) }
        if UTF16.isLeadSurrogate(unit), self.unit(at: self.place + 6).map(UTF16.isTrailSurrogate) == true {
            self.copy(12)
        } else {
            self.write("\u{FFFD}", for: 6)
        }
    }

    /// After `C:`, but not after `Error:`.
    private var isAfterDrive: Bool {
        func isLetter(_ byte: UInt8) -> Bool { (0x61...0x7A).contains(byte | 0x20) }
        return self.byte(self.place - 1) == UInt8(ascii: ":") && isLetter(self.byte(self.place - 2))
            && (!isLetter(self.byte(self.place - 3)) || self.byte(self.place - 4) == Self.backslash)
    }

    /// In `C:\Users\tom`, the invalid `\U` shows that `\t` is not a tab either.
    private func readPath() -> (end: Int, isLiteral: Bool) {
        var end = self.place
        var isLiteral = false
        while self.byte(end) > 0x20, self.byte(end) != self.quote {
            guard self.byte(end) == Self.backslash else {
                end += 1
                continue
            }
            // An escaped quote ends the path.
            if self.byte(end + 1) == self.quote { break }
            isLiteral = isLiteral || !self.isEscape(at: end)
            end += self.byte(end + 1) == Self.backslash ? 2 : 1
        }
        return (end, isLiteral)
    }

    private func isEscape(at place: Int) -> Bool {
        "\"\\/bfnrt".utf8.contains(self.byte(place + 1)) || self.unit(at: place) != nil
    }

    /// The value of `\uXXXX`.
    private func unit(at place: Int) -> UInt16? {
        guard self.byte(place) == Self.backslash, self.byte(place + 1) == UInt8(ascii: "u") else { return nil }
        var unit: UInt16 = 0
        for offset in 2..<6 {
            guard let digit = Hexadecimal.value(of: self.byte(place + offset)) else { return nil }
            unit = unit << 4 | UInt16(digit)
        }
        return unit
    }

    private func byte(_ place: Int) -> UInt8 { self.input.indices.contains(place) ? self.input[place] : 0 }

    private mutating func copy(_ count: Int) {
        self.output += self.input[self.place..<(self.place + count)]
        self.place += count
    }

    private mutating func write(_ text: String, for count: Int) {
        self.output += text.utf8
        self.place += count
    }
}
