import ChatModel

/// A query read as a piece of a message, for someone who has pasted it or remembers it word for word.
package struct ExactText: Sendable {
    /// A phrase costs its length at each word of a text that repeats itself.
    private static let wordsMax: Int = 128
    /// A file's excerpt has this much of a match, and whoever gives so much in the right order has pasted it.
    private static let comparedBytes: Int = 120

    package let term: SearchTerm
    /// A phrase ignores dashes and stars, but `plan -draft` must not find *plan draft*. Nil if the query has neither.
    private let signed: [UInt8]?
    private let hasStar: Bool

    /// - Returns: nil if the query has only phrases, prefixes and exclusions, which say exactly what is wanted.
    init?(_ pieces: [SearchScanner.Piece]) {
        let words = pieces.filter { SearchText.hasWords($0.text) }
        func hasStar(_ piece: SearchScanner.Piece) -> Bool { piece.typed.hasPrefix("*") || piece.typed.hasSuffix("*") }
        guard words.count <= Self.wordsMax, words.contains(where: { !$0.isQuoted && !$0.isExcluded && !hasStar($0) })
        else { return nil }
        self.term = SearchTerm(words: .phrase(words.map(\.text).joined(separator: " ")), isExcluded: false)
        self.hasStar = words.contains(where: hasStar)
        var head: String = ""
        for piece in pieces {
            guard head.utf8.count + piece.typed.utf8.count <= Self.comparedBytes else { break }
            head += piece.typed + " "
        }
        let hasSigns: Bool = self.hasStar || words.contains(where: \.isExcluded)
        self.signed = hasSigns ? Self.outline(of: head, withStars: self.hasStar) : nil
    }

    /// Whether every hit of `term` is exact, and is a hit of the query too.
    package var isPlain: Bool { self.signed == nil }

    /// Whether a text that matches `term` has the query's dashes and stars too.
    package func hasSigns(in text: String) -> Bool {
        guard let signed = self.signed, !signed.isEmpty else { return true }
        return Self.outline(of: text, withStars: self.hasStar).firstRange(of: signed) != nil
    }

    /// The words in lower case, each with the dash that begins it and a space after it.
    private static func outline(of text: String, withStars: Bool) -> [UInt8] {
        var outline: [UInt8] = []
        var (isInWord, hasDash): (Bool, Bool) = (false, false)
        for scalar in (text.lowercased() + " ").unicodeScalars {
            let properties = scalar.properties
            let isOfWord: Bool =
                properties.isAlphabetic || properties.numericType != nil || (withStars && scalar == "*")
            if isOfWord {
                if hasDash { outline.append(UInt8(ascii: "-")) }
                outline += scalar.utf8
            } else if isInWord {
                outline.append(UInt8(ascii: " "))
            }
            // The quotation mark of `-"a phrase"` stands between the dash and its word.
            let isQuote: Bool = properties.isQuotationMark
            hasDash = (!isInWord && (scalar == "-" || scalar == "\u{FF0D}")) || (hasDash && isQuote)
            isInWord = isOfWord
        }
        return outline
    }
}
