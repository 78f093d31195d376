import CSearchWords
import ChatModel
import ClusterModel

/// What a person typed or pasted into a search field, taken apart: words, phrases and operators.
///
///     "exact phrase"  word  pre*  -without  from:@ada  in:#general  has:link  before:2026-02-01  after:2026-01-01
///
/// Anything else is a word: no syntax of an index means anything here.
package struct SearchText: Hashable, Sendable {
    package var terms: [SearchTerm] = []
    /// A user's id, `me`, or a name without its `@`.
    package var from: String?
    /// A channel's id, or a name without its `#`.
    package var channel: String?
    /// See `SearchRequest.features`.
    package var features: UInt8 = 0
    /// All of them hold.
    package var before: [SearchTime] = []
    package var after: [SearchTime] = []

    /// Different words and phrases; a long sentence has thirty.
    package static let termsMax = 64
    package static let bytesMax = 2_048
    /// Who types more words has pasted them: they are looked for as they are written, which costs less.
    private static let typedMax = 16
    /// A longer one is an address or a key, with no other forms.
    private static let wordBytesMax = 128

    package init() {}

    /// - Throws: the 422 of a text that is too long or has an operator that can not be meant.
    package init(_ text: String) throws(Problem) {
        guard text.utf8.count <= Self.bytesMax else { throw Self.problem(.tooLong(max: Self.bytesMax, .bytes)) }
        var scanner = SearchScanner(text)
        while let piece = scanner.next() { try self.take(piece) }
        guard self.terms.count <= Self.termsMax else {
            throw Self.problem(.tooMany(max: Self.termsMax, "distinct words"))
        }
        guard self.terms.count > Self.typedMax else { return }
        self.terms = self.terms.map { term in
            guard case .word(let text) = term.words, !term.isExcluded else { return term }
            return SearchTerm(words: .phrase(text), isExcluded: false)
        }
    }

    /// Whether it asks for anything.
    package var isEmpty: Bool {
        self.terms.isEmpty && self.from == nil && self.channel == nil && self.features == 0 && self.before.isEmpty
            && self.after.isEmpty
    }

    package static func feature(_ name: String) -> UInt8? {
        switch name {
        case "link": 1
        case "file": 2
        case "pin": 4
        case "reaction": 8
        default: nil
        }
    }

    private mutating func take(_ piece: SearchScanner.Piece) throws(Problem) {
        if let name = piece.name {
            return try self.takeOperator(name, piece.text)
        }
        // What leaves nothing in the index is nothing to look for.
        guard Self.hasWords(piece.text) else { return }
        let words: SearchWords =
            if piece.isQuoted {
                .phrase(piece.text)
            } else if piece.text.hasSuffix("*") {
                .prefix(String(piece.text.dropLast()))
            } else if piece.text.utf8.count > Self.wordBytesMax {
                .phrase(piece.text)
            } else {
                .word(piece.text)
            }
        let term = SearchTerm(words: words, isExcluded: piece.isExcluded)
        if !self.terms.contains(term) { self.terms.append(term) }
    }

    private mutating func takeOperator(_ name: SearchScanner.Name, _ value: String) throws(Problem) {
        switch name {
        case .from:
            guard self.from == nil else { throw Self.problem(.duplicate("must contain 'from:' only once")) }
            self.from = value.hasPrefix("@") ? String(value.dropFirst()) : value
        case .in:
            guard self.channel == nil else { throw Self.problem(.duplicate("must contain 'in:' only once")) }
            self.channel = value.hasPrefix("#") ? String(value.dropFirst()) : value
        case .has:
            guard let feature = Self.feature(value.lowercased()) else {
                throw Self.problem(.notAllowedValue("'has:' must be followed by link, file, pin or reaction"))
            }
            self.features |= feature
        case .before, .after:
            guard let time = SearchTime(value) else {
                throw Self.problem(.invalidFormat("'\(name):' must be followed by a date or a timestamp"))
            }
            if name == .before { self.before.append(time) } else { self.after.append(time) }
        }
    }

    private static func hasWords(_ text: String) -> Bool {
        var text = text
        return text.withUTF8 { bytes in
            bytes.withMemoryRebound(to: CChar.self) { search_words_count($0.baseAddress, Int32($0.count), 1) > 0 }
        }
    }

    private static func problem(_ violation: Violation) -> Problem { Problem([FieldError(field: "q", violation)]) }
}
