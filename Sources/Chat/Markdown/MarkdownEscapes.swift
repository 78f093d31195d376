/// The backslashes of one word, from the first to the next white space or code span.
///
/// A backslash before punctuation always disables that character. It is hidden too, unless the word is a Windows path or a
/// regular expression, where it is part of what the author wants to show.
struct BackslashRun {
    static let backslash = UInt8(ascii: "\\")

    let end: Int
    /// Whether a backslash precedes punctuation.
    let hasEscapes: Bool
    /// Whether all backslashes stay visible, as in `C:\temp\*.log`, `\\server` and `\d+\.\d+`.
    let isLiteral: Bool

    init(_ bytes: [UInt8], from first: Int) {
        func byte(_ index: Int) -> UInt8 { bytes.indices.contains(index) ? bytes[index] : 0 }
        var isLiteral =
            byte(first - 1) == UInt8(ascii: ":") && MarkdownText.isLetter(byte(first - 2))
            && !MarkdownText.isLetterOrDigit(byte(first - 3)) && byte(first + 1) != Self.backslash
        var escapes = 0
        var index = first
        while byte(index) > 0x20, byte(index) != UInt8(ascii: "`") {
            defer { index += 1 }
            guard bytes[index] == Self.backslash else { continue }
            let next = byte(index + 1)
            guard MarkdownText.isPunctuation(next) else {
                isLiteral = isLiteral || next > 0x20
                continue
            }
            // `~\.ssh` and `..\..`, but not `1\.` and `v1\.2`.
            if next == UInt8(ascii: "."), byte(index + 2) == next || MarkdownText.isLetter(byte(index + 2)) {
                isLiteral = true
            }
            escapes += 1
            index += 1
        }
        let isServer =
            escapes == 1 && byte(first - 1) <= 0x20 && byte(first + 1) == Self.backslash
            && MarkdownText.isLetterOrDigit(byte(first + 2))
        self.end = index
        self.hasEscapes = escapes > 0
        self.isLiteral = isLiteral || isServer
    }
}

extension MarkdownScanner {
    /// The macron that forms the hands of `¯\_(ツ)_/¯`.
    private static let hand = Array("\u{AF}".utf8)

    mutating func escape() {
        if self.place >= self.backslashes?.end ?? 0 {
            let run = BackslashRun(self.bytes, from: self.place)
            self.steps += run.end - self.place
            self.backslashes = run
        }
        guard MarkdownText.isPunctuation(self.byte(after: 1)) else { return self.advance(ascii: 1) }
        let isShrug = self.byte(after: 1) == UInt8(ascii: "_") && self.bytes[..<self.place].suffix(2) == Self.hand[...]
        let start = self.unit
        self.advance(ascii: 2)
        if !isShrug, self.backslashes?.isLiteral == false { self.add(.escape, from: start, opening: 1) }
    }

    /// Whether `_/¯` starts here. Two shrugs in a line must not enclose italics.
    var isAtShrugEnd: Bool {
        self.byte(after: 0) == UInt8(ascii: "_") && self.byte(after: 1) == UInt8(ascii: "/")
            && self.bytes[(self.place + 2)...].starts(with: Self.hand)
    }
}
