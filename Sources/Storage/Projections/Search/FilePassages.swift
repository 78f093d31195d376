import ChatMachine

/// Chooses the excerpts of the files on one page of hits.
struct FilePassages {
    /// Texts are cut into words in pieces, because most words are found early.
    static let pieceBytes: Int = 8 << 10
    /// Longer than a query's phrase, with room for the punctuation between its words.
    static let overlapBytes: Int = 1 << 10

    /// What a page may read to find better places. Later files show their first match.
    private var bytesLeft: Int = 1 << 20

    /// - Parameter first: the first match of the most telling term.
    mutating func excerpt(of marks: SearchMarks, in text: [UInt8], from first: Range<Int>) -> String {
        var best: BestPlace?
        var match: Range<Int> = first
        var start: Int = Self.boundary(from: max(0, first.lowerBound - Self.overlapBytes), step: -1, in: text)
        var length: Int = 2 * Self.overlapBytes
        while self.bytesLeft > 0, best?.isPerfect != true {
            let end: Int = Self.boundary(from: start + length, step: 1, in: text)
            self.bytesLeft -= end - start
            if let place = marks.bestPlace(in: String(decoding: text[start..<end], as: UTF8.self)),
                best.map(place.isBetter) ?? true
            {
                best = place
                match = start + place.bytes.lowerBound..<start + place.bytes.upperBound
            }
            guard end < text.count else { break }
            (start, length) = (Self.boundary(from: end - Self.overlapBytes, step: -1, in: text), Self.pieceBytes)
        }
        return FileMatcher.excerpt(around: match, in: text)
    }

    /// The nearest space or end of the text in one direction, or else the beginning of a character some way off.
    static func boundary(from index: Int, step: Int, in text: [UInt8]) -> Int {
        var index = min(index, text.count)
        let far = index + step * Self.overlapBytes / 4
        while index > 0, index < text.count, text[index] != UInt8(ascii: " ") {
            if (index - far) * step >= 0, !UTF8.isContinuation(text[index]) { break }
            index += step
        }
        return index
    }
}
