/// Cuts what was typed into a search field where people put spaces and quotation marks.
struct SearchScanner {
    /// What stands before the colon of an operator.
    enum Name: String {
        case from, `in`, has, before, after
    }

    struct Piece {
        /// Of an operator, whose value is `text`.
        var name: Name?
        var isExcluded = false
        var isQuoted = false
        var text = ""
    }

    private typealias Scalars = Substring.UnicodeScalarView

    private let text: Scalars
    private var rest: Scalars
    /// A text with an option in two dashes is a command, and no option of it excludes anything.
    private let isCommand: Bool

    init(_ text: String) {
        self.text = text.unicodeScalars[...]
        self.rest = self.text
        self.isCommand = text.split(whereSeparator: \.isWhitespace).contains { word in
            word.hasPrefix("--") && word.dropFirst(2).first?.isLetter == true
        }
    }

    /// The next word, phrase or operator; nil at the end. A quotation mark that is not closed goes on to the end.
    mutating func next() -> Piece? {
        self.rest = self.rest.drop(while: { $0.properties.isWhitespace })
        guard let first = self.rest.first else { return nil }
        var piece = Piece()
        if first == "-", self.isAtStart {
            self.rest.removeFirst()
            // `--force` and a dash between words are text.
            piece.isExcluded = !self.isCommand && self.rest.first != "-"
        }
        if let phrase = self.phrase() {
            piece.isQuoted = true
            piece.text = phrase
            return piece
        }
        let word = self.word()
        piece.text = String(word)
        guard !piece.isExcluded, let colon = word.firstIndex(of: ":"),
            let name = Name(rawValue: String(word[..<colon]).lowercased())
        else { return piece }
        let value = word[word.index(after: colon)...]
        // In `in:"Team Lounge"` and `in:#"Team Lounge"` the value is behind the quotation mark.
        if value.isEmpty || String(value) == "#" || String(value) == "@" {
            guard let phrase = self.phrase(), !phrase.isEmpty else { return piece }
            piece.text = phrase
        } else {
            piece.text = String(value)
        }
        piece.name = name
        return piece
    }

    /// Whether a space or nothing is before the next piece.
    private var isAtStart: Bool {
        guard self.rest.startIndex > self.text.startIndex else { return true }
        return self.text[self.text.index(before: self.rest.startIndex)].properties.isWhitespace
    }

    /// What stands in quotation marks that begin here.
    private mutating func phrase() -> String? {
        guard let first = self.rest.first, Self.isQuotationMark(first) else { return nil }
        self.rest.removeFirst()
        let phrase = self.rest.prefix(while: { !Self.isQuotationMark($0) })
        self.rest = self.rest[phrase.endIndex...].dropFirst()
        return String(phrase)
    }

    private mutating func word() -> Scalars {
        let start = self.rest.startIndex
        var end = start
        while end < self.rest.endIndex, !self.rest[end].properties.isWhitespace {
            if Self.isQuotationMark(self.rest[end]), !self.isInAcronym(end) { break }
            end = self.rest.index(after: end)
        }
        let word = self.rest[start..<end]
        self.rest = self.rest[end...]
        return word
    }

    /// Hebrew acronyms have a quotation mark before their last letter.
    private func isInAcronym(_ mark: Scalars.Index) -> Bool {
        let letters: ClosedRange<Unicode.Scalar> = "\u{5D0}"..."\u{5EA}"
        let next = self.rest.index(after: mark)
        guard mark > self.rest.startIndex, next < self.rest.endIndex else { return false }
        return letters.contains(self.rest[self.rest.index(before: mark)]) && letters.contains(self.rest[next])
    }

    /// Straight ones, those of all languages that phones and word processors make of them, and wide ones.
    private static func isQuotationMark(_ scalar: Unicode.Scalar) -> Bool {
        switch scalar {
        case "\"", "\u{AB}", "\u{BB}", "\u{201C}"..."\u{201F}", "\u{301D}"..."\u{301F}", "\u{FF02}": true
        default: false
        }
    }
}
