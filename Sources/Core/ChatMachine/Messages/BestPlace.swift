/// The place in a text that shows best why a search found it.
package struct BestPlace: Sendable {
    /// The terms that begin at one word of a text. Each term is one bit.
    struct Match {
        var words: Range<Int>
        var bytes: Range<Int>
        var terms: UInt64 = 0
        /// Those that are there as a word, and not only as a part of one.
        var wholeTerms: UInt64 = 0
    }

    /// An excerpt shows about so many words.
    private static let windowWords: Int = 16

    /// Those of its first match.
    package private(set) var bytes: Range<Int>
    /// Whether it has all terms as words, and no other word between them.
    package let isPerfect: Bool
    private let rank: (terms: Int, wholeTerms: Int, closeness: Int, shortness: Int)

    package func isBetter(than other: BestPlace) -> Bool { self.rank > other.rank }

    /// The window with the most different terms wins, then that with the most whole words, then the closest, then the first.
    ///
    /// - Parameter queryWords: widens the window, so that a pasted line fits into it.
    init?(among matches: [Match], termCount: Int, queryWords: Int) {
        let width: Int = max(Self.windowWords, 2 * min(queryWords, UInt64.bitWidth))
        var best: (place: BestPlace, index: Int)?
        for index in matches.indices {
            let place = BestPlace(matches[index...], width: width, termCount: termCount)
            if best.map({ place.isBetter(than: $0.place) }) ?? true { best = (place, index) }
            if termCount == 1, matches[index].wholeTerms != 0 { break }
        }
        guard let best else { return nil }
        self = best.place
        // A line that repeats its first word begins before the shortest window.
        var first: Int = best.index
        while first > max(0, best.index - termCount / 2),
            matches[first - 1].words.upperBound >= matches[first].words.lowerBound
        {
            first -= 1
        }
        self.bytes = matches[first].bytes
    }

    private init(_ matches: ArraySlice<Match>, width: Int, termCount: Int) {
        var all: Match = matches[matches.startIndex]
        var (end, between, gaps): (Int, Int, Int) = (all.words.upperBound, 0, 0)
        // It ends where the last term begins, so that a short term does not beat a phrase.
        var span: Int = 0
        for match in matches.dropFirst() {
            guard match.words.lowerBound < all.words.lowerBound + width, all.wholeTerms.nonzeroBitCount < termCount
            else { break }
            between += max(0, match.words.lowerBound - end)
            end = max(end, match.words.upperBound)
            guard match.terms & ~all.terms != 0 || match.wholeTerms & ~all.wholeTerms != 0 else { continue }
            all.terms |= match.terms
            all.wholeTerms |= match.wholeTerms
            span = match.words.lowerBound - all.words.lowerBound
            gaps = between
        }
        self.bytes = all.bytes
        self.isPerfect = all.wholeTerms.nonzeroBitCount == termCount && gaps == 0
        self.rank = (all.terms.nonzeroBitCount, all.wholeTerms.nonzeroBitCount, -gaps, -span)
    }
}
