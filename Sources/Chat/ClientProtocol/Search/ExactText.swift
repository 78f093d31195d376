import CSearchWords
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

    /// The words as the index cuts and folds them, each with the dash that begins it and a space after it.
    private static func outline(of text: String, withStars: Bool) -> [UInt8] {
        let bytes = Array(text.utf8)
        let words = Self.words(in: bytes)
        let star = UInt8(ascii: "*")
        var outline: [UInt8] = []
        var end = 0
        for word in words {
            let gap = bytes[min(end, word.place.lowerBound)..<word.place.lowerBound]
            if Self.endsWithDash(gap, isAfterWord: end > 0) { outline.append(UInt8(ascii: "-")) }
            if withStars { outline += gap.reversed().prefix { $0 == star } }
            outline += word.letters
            end = word.place.upperBound
            if withStars { outline += bytes[end...].prefix { $0 == star } }
            outline.append(UInt8(ascii: " "))
        }
        return outline
    }

    /// A hyphen that joins two words does not count. In `-"a phrase"` and `-#123`, a sign follows the dash.
    private static func endsWithDash(_ gap: ArraySlice<UInt8>, isAfterWord: Bool) -> Bool {
        let signs = String(decoding: gap, as: UTF8.self).unicodeScalars.dropFirst(isAfterWord ? 1 : 0)
        let last = signs.last { !$0.properties.isQuotationMark && $0 != "#" && $0 != "@" }
        return last == "-" || last == "\u{FF0D}"
    }

    private typealias Word = (letters: [UInt8], place: Range<Int>)

    private static func words(in text: [UInt8]) -> [Word] {
        var words: [Word] = []
        withUnsafeMutablePointer(to: &words) { words in
            text.withUnsafeBytes { bytes in
                let characters = bytes.bindMemory(to: CChar.self)
                _ = search_words_cut(characters.baseAddress, Int32(bytes.count), search_words_exact, words) {
                    words, flags, token, count, start, end in
                    guard flags & Int32(search_words_beside) == 0 else { return 0 }
                    // The phrase `123` also matches `#123`, so the signs within a word are not compared.
                    let letters = UnsafeRawBufferPointer(start: token, count: Int(count)).filter {
                        $0 >= UInt8(ascii: "0")
                    }
                    words?.assumingMemoryBound(to: [Word].self).pointee.append((letters, Int(start)..<Int(end)))
                    return 0
                }
            }
        }
        return words
    }
}
