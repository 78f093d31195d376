/// Cuts what was typed into a search field where people put spaces and quotation marks.
struct SearchScanner {
    struct Piece: Hashable, Sendable {
        /// What stands before the colon of `name:value`, in lower case. It need not be a filter's name.
        var name: String?
        var isExcluded = false
        var isQuoted = false
        /// The value of a filter, or else the whole word or phrase.
        var text = ""
        var typed = ""

        var filter: SearchFilter.Name? { self.name.flatMap(SearchFilter.Name.init) }
        var isPlainWord: Bool {
            self.name == nil && !self.isQuoted && self.typed.unicodeScalars.first.map(SearchScanner.narrow) != "-"
        }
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

    /// The next word, phrase or filter; nil at the end. A quotation mark that is not closed goes on to the end.
    mutating func next() -> Piece? {
        self.rest = self.rest.drop(while: { $0.properties.isWhitespace })
        guard !self.rest.isEmpty else { return nil }
        let start = self.rest.startIndex
        var piece = self.piece()
        piece.typed = String(self.text[start..<self.rest.startIndex])
        return piece
    }

    private mutating func piece() -> Piece {
        var piece = Piece()
        let hasDash = self.rest.first.map(Self.narrow) == "-" && self.isAtStart
        if hasDash {
            self.rest.removeFirst()
            // `--force` and a dash between words are text.
            piece.isExcluded = !self.isCommand && self.rest.first.map(Self.narrow) != "-"
        }
        if let phrase = self.phrase() {
            piece.isQuoted = true
            piece.text = phrase
            return piece
        }
        let word = self.word()
        piece.text = String(word)
        guard let colon = word.firstIndex(where: { Self.narrow($0) == ":" }) else { return piece }
        let letters = word[..<colon].map(Self.narrow)
        guard (2...12).contains(letters.count), letters.allSatisfy({ $0.isASCII && $0.properties.isAlphabetic }) else {
            return piece
        }
        let name = String(String.UnicodeScalarView(letters)).lowercased()
        var value = Self.value(word[word.index(after: colon)...])
        guard SearchFilter.Name(rawValue: name) != nil else {
            // Not `https://…`, `std::vector` or `Error:`, but Slack's `hasmy::eyes:`.
            if let first = value.first, first != "/", first != ":" || name == "hasmy" { piece.name = name }
            return piece
        }
        if value.isEmpty {
            let next = self.rest.drop(while: { $0.properties.isWhitespace })
            if Self.sigil(of: next) != nil {
                self.rest = next
                value = Self.value(self.word())
            }
        }
        // In `in:"Team Lounge"` and `in:#"Team Lounge"` the value is behind the quotation mark.
        if ["", "#", "@"].contains(value), let phrase = self.phrase() {
            piece.isQuoted = true
            value += phrase
        }
        piece.name = name
        piece.text = value
        piece.isExcluded = hasDash
        return piece
    }

    /// A Japanese input method types the full-width forms of ASCII.
    static func narrow(_ scalar: Unicode.Scalar) -> Unicode.Scalar {
        (0xFF01...0xFF5E).contains(scalar.value) ? Unicode.Scalar(UInt8(scalar.value - 0xFEE0)) : scalar
    }

    private static func sigil(of text: Scalars) -> Unicode.Scalar? {
        text.first.map(Self.narrow).flatMap { $0 == "@" || $0 == "#" ? $0 : nil }
    }

    private static func value(_ text: Scalars) -> String {
        Self.sigil(of: text).map { String($0) + String(text.dropFirst()) } ?? String(text)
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
