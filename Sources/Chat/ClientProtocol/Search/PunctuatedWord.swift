import CSearchWords

/// A word as the index cuts and folds it, with the punctuation around it, which the index does not keep.
struct PunctuatedWord: Sendable {
    /// What stands between two words, or between a word and an end of the text.
    struct Gap: Sendable {
        fileprivate let scalars: [Unicode.Scalar]
        fileprivate let isBetweenWords: Bool

        var punctuation: [Unicode.Scalar] { self.scalars.filter(Self.isCompared) }
        /// The punctuation that touches the next word.
        var opening: [Unicode.Scalar] {
            self.scalars.reversed().prefix { !$0.properties.isWhitespace }.reversed().filter(Self.isCompared)
        }
        /// The punctuation that touches the previous word.
        var closing: [Unicode.Scalar] { self.scalars.prefix { !$0.properties.isWhitespace }.filter(Self.isCompared) }
        /// Whether it makes one name of two words, as in `1.2.3` and `api-gateway`.
        var isJoint: Bool { self.isBetweenWords && [["."], ["-"], ["_"]].contains(self.scalars) }

        /// Readers do not see Markdown's signs, and editors replace quotation marks.
        private static func isCompared(_ scalar: Unicode.Scalar) -> Bool {
            !scalar.properties.isWhitespace && !scalar.properties.isQuotationMark
                && !"*`\\".unicodeScalars.contains(scalar)
        }
    }

    /// A hash, so that a phrase is quickly compared at every word of a long text.
    let letters: Int
    let place: Range<Int>
    let before: Gap
    let after: Gap
    private let isFirst: Bool

    var hasPunctuation: Bool { !self.before.punctuation.isEmpty || !self.after.punctuation.isEmpty }
    var starsBefore: Int { self.before.scalars.reversed().prefix { $0 == "*" }.count }
    var starsAfter: Int { self.after.scalars.prefix { $0 == "*" }.count }

    /// A hyphen that joins two words does not count. In `-"a phrase"` and `-#123`, a sign follows the dash.
    var hasDash: Bool {
        let signs = self.before.scalars.dropFirst(self.isFirst ? 0 : 1)
        return signs.last { !$0.properties.isQuotationMark && $0 != "#" && $0 != "@" } == "-"
    }

    static func all(in text: String) -> [PunctuatedWord] {
        let bytes = Array(text.utf8)
        let words = Self.cut(bytes)
        let gaps = (0...words.count).map { index in
            let end: Int = index < words.count ? words[index].place.lowerBound : bytes.count
            let start: Int = index > 0 ? min(words[index - 1].place.upperBound, end) : 0
            return Gap(
                scalars: String(decoding: bytes[start..<end], as: UTF8.self).unicodeScalars.map(SearchScanner.narrow),
                isBetweenWords: index > 0 && index < words.count)
        }
        return words.enumerated().map { index, word in
            PunctuatedWord(
                letters: word.letters, place: word.place, before: gaps[index], after: gaps[index + 1],
                isFirst: index == 0)
        }
    }

    private typealias Cut = (letters: Int, place: Range<Int>)

    private static func cut(_ text: [UInt8]) -> [Cut] {
        var words: [Cut] = []
        withUnsafeMutablePointer(to: &words) { words in
            text.withUnsafeBytes { bytes in
                let characters = bytes.bindMemory(to: CChar.self)
                _ = search_words_cut(characters.baseAddress, Int32(bytes.count), search_words_exact, words) {
                    words, flags, token, count, start, end in
                    guard flags & Int32(search_words_beside) == 0 else { return 0 }
                    // The phrase `123` also matches `#123`, so the signs within a word are not compared.
                    var letters = Hasher()
                    for byte in UnsafeRawBufferPointer(start: token, count: Int(count)) where byte >= UInt8(ascii: "0")
                    {
                        letters.combine(byte)
                    }
                    let word: Cut = (letters.finalize(), Int(start)..<Int(end))
                    words?.assumingMemoryBound(to: [Cut].self).pointee.append(word)
                    return 0
                }
            }
        }
        return words
    }
}
