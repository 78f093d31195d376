import CSearchWords
import ChatModel
import ClusterModel

/// What a person typed or pasted into a search field, taken apart: words, phrases and filters.
///
///     "exact phrase"  word  pre*  -without  from:@ada  -in:#general  has:link  is:thread  after:yesterday
///
/// Anything else is a word: no syntax of an index means anything here.
package struct SearchText: Hashable, Sendable {
    package var filters: [SearchFilter] = []
    /// Words that look like a filter or an operator, such as `status:open` and `OR`, but are searched for as text.
    package private(set) var filtersAsText: [String] = []
    /// All but the filters.
    private var pieces: [SearchScanner.Piece] = []

    /// Different words and phrases; a long sentence has thirty.
    package static let termsMax = 64
    package static let bytesMax = 2_048
    /// Who types more words has pasted them: they are looked for as they are written, which costs less.
    private static let typedMax = 16
    /// A longer one is an address or a key, with no other forms.
    private static let wordBytesMax = 128
    package static let filtersMax = 16
    /// Filters of other products, and a common slip. Nobody means them as text.
    private static let foreignFilters: Set<String> = [
        "author", "by", "channel", "creator", "form", "hasmy", "sender", "since", "stream", "until",
    ]

    package init() {}

    /// - Parameters:
    ///   - isForFiles: makes every `type:` a filter. Among messages, one such as `type:string` is text.
    ///   - hasTypes: false makes every `type:` text, as it is among messages before data version 6.
    /// - Throws: the 422 of a text that is too long, or has a filter that is unknown or has no valid value.
    package init(_ text: String, isForFiles: Bool = false, hasTypes: Bool = true) throws(Problem) {
        guard text.utf8.count <= Self.bytesMax else { throw Self.problem(.tooLong(max: Self.bytesMax, .bytes)) }
        var scanner = SearchScanner(text)
        var rest = Array(AnyIterator { scanner.next() })[...]
        while let piece = rest.popFirst() {
            if hasTypes, let type = try SearchFilter(type: piece, isForFiles: isForFiles) {
                self.filters.append(type)
            } else {
                try self.take(piece, before: &rest)
            }
        }
        guard self.filters.count <= Self.filtersMax else {
            throw Self.problem(.tooMany(max: Self.filtersMax, "filters"))
        }
        guard self.terms.count <= Self.termsMax else {
            throw Self.problem(.tooMany(max: Self.termsMax, "distinct words"))
        }
    }

    /// Whether it asks for anything.
    package var isEmpty: Bool { self.filters.isEmpty && self.terms.isEmpty }

    package var terms: [SearchTerm] { self.terms(without: []) }

    /// - Parameter used: words that turned out to be the rest of a name in a filter.
    package func terms(without used: [String]) -> [SearchTerm] {
        var seen: Set<SearchTerm> = []
        let terms = self.pieces(without: used).compactMap(Self.term).filter { seen.insert($0).inserted }
        guard terms.count > Self.typedMax else { return terms }
        return terms.map { term in
            guard case .word(let text) = term.words, !term.isExcluded else { return term }
            return SearchTerm(words: .phrase(text), isExcluded: false)
        }
    }

    /// The text without filters and exclusions, with its punctuation, for the search of file names.
    package func wantedText(without used: [String] = []) -> String {
        self.pieces(without: used).filter { !$0.isExcluded || Self.term($0) == nil }
            .map { $0.isQuoted ? $0.text : $0.typed }.joined(separator: " ")
    }

    package func exactText(without used: [String] = []) -> ExactText? { ExactText(self.pieces(without: used)) }

    private func pieces(without used: [String]) -> [SearchScanner.Piece] {
        var pieces = self.pieces
        for word in used {
            if let index = pieces.firstIndex(where: { $0.isPlainWord && $0.text == word }) { pieces.remove(at: index) }
        }
        return pieces
    }

    private mutating func take(_ piece: SearchScanner.Piece, before rest: inout ArraySlice<SearchScanner.Piece>)
        throws(Problem)
    {
        guard let name = piece.name else {
            if ["AND", "OR", "NOT"].contains(piece.typed), !rest.isEmpty, !self.filtersAsText.contains(piece.typed) {
                self.filtersAsText.append(piece.typed)
            }
            return self.pieces.append(piece)
        }
        guard let filter = piece.filter else {
            let value = piece.text.dropFirst(name.count + 1)
            guard !Self.foreignFilters.contains(name), !"@#＠＃".contains(value.first ?? " ") else {
                throw SearchFilter.problem(piece.typed, Violation.unknownFilter)
            }
            self.filtersAsText.append(piece.typed)
            return self.pieces.append(piece)
        }
        if piece.text.isEmpty, !piece.isQuoted, rest.first?.name == nil, !rest.isEmpty {
            // As in a pasted "From: Ada".
            self.filtersAsText.append(piece.typed)
            return self.pieces.append(SearchScanner.Piece(text: piece.typed, typed: piece.typed))
        }
        let words =
            piece.isQuoted ? [] : rest.prefix(SearchFilter.followingMax).prefix(while: \.isPlainWord).map(\.text)
        var following = words
        self.filters.append(try SearchFilter(filter, piece, following: &following))
        rest.removeFirst(words.count - following.count)
    }

    /// Nil for what leaves nothing in the index.
    private static func term(_ piece: SearchScanner.Piece) -> SearchTerm? {
        guard Self.hasWords(piece.text) else { return nil }
        let words: SearchWords =
            if piece.isQuoted {
                .phrase(piece.text)
            } else if piece.text.hasSuffix("*"), piece.text.utf8.count - 1 <= WireLimits.name {
                // Other nodes refuse a longer one, which is therefore a phrase.
                .prefix(String(piece.text.dropLast()))
            } else if piece.text.utf8.count > Self.wordBytesMax {
                .phrase(piece.text)
            } else {
                .word(piece.text)
            }
        return SearchTerm(words: words, isExcluded: piece.isExcluded)
    }

    package static func hasWords(_ text: String) -> Bool {
        var text = text
        return text.withUTF8 { bytes in
            bytes.withMemoryRebound(to: CChar.self) { search_words_count($0.baseAddress, Int32($0.count), 1) > 0 }
        }
    }

    private static func problem(_ violation: Violation) -> Problem { Problem([FieldError(field: "q", violation)]) }
}
