import ChatModel

/// A query read as a piece of a message, for someone who has pasted it or remembers it word for word.
package struct ExactText: Sendable {
    package let term: SearchTerm
    /// The words with a dash or a star, in lower case. A phrase ignores both, but `plan -draft` must not find *plan draft*.
    private let marked: [String]

    /// - Returns: nil if the query has only phrases, prefixes and exclusions, which say exactly what is wanted.
    init?(_ pieces: [SearchScanner.Piece]) {
        let words = pieces.filter { SearchText.hasWords($0.text) }
        func isMarked(_ piece: SearchScanner.Piece) -> Bool {
            piece.isExcluded || piece.typed.hasPrefix("*") || piece.typed.hasSuffix("*")
        }
        guard words.contains(where: { !$0.isQuoted && !isMarked($0) }) else { return nil }
        self.term = SearchTerm(words: .phrase(words.map(\.text).joined(separator: " ")), isExcluded: false)
        self.marked = words.filter(isMarked).map { ($0.isExcluded ? " " : "") + $0.typed.lowercased() }
    }

    /// Whether every hit of `term` is exact, and is a hit of the query too.
    package var isPlain: Bool { self.marked.isEmpty }

    /// Whether a text that matches `term` has the query's dashes and stars too.
    package func hasSigns(in text: String) -> Bool {
        guard !self.isPlain else { return true }
        let spaced: [UInt8] = (" " + text.lowercased()).utf8.map { $0 < 0x20 || $0 == UInt8(ascii: "`") ? 0x20 : $0 }
        return self.marked.allSatisfy { spaced.firstRange(of: Array($0.utf8)) != nil }
    }
}
