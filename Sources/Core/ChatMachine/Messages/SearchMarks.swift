import CSearchWords
import ChatModel

/// Finds in a message what a search has found it by. Texts and words are cut as for the index, so both agree.
///
/// Linear in the length of a text: words are compared by their hashes, and only where a term may begin is it held
/// against the words that follow.
package struct SearchMarks: Sendable {
    /// Of one message. Others are not marked.
    package static let placesMax = 100

    /// The words of a term in their order, each in all forms that fit.
    private struct Term {
        var words: [Set<UInt64>] = []
        /// Stands for the query's term that this is a reading of.
        var bit: UInt64 = 0
        var isWhole: Bool = false
    }

    /// By the hashes of their first words.
    private var terms: [UInt64: [Term]] = [:]
    /// Hashes of all words, and of the beginnings that a prefix looks for.
    private var wanted: Set<UInt64> = []
    private var prefixes: Set<UInt64> = []
    private let hasParts: Bool
    private let termCount: Int
    private var queryWords: Int = 0

    package init(_ terms: [SearchTerm]) { self.init(readings: TermReadings.all(of: terms)) }

    package init(readings: [TermReadings]) {
        let readings = readings.filter { !$0.term.isExcluded }
        self.hasParts = readings.contains { $0.term.isPart }
        self.termCount = min(readings.count, UInt64.bitWidth)
        for (index, each) in readings.enumerated() {
            var terms: [Term] = ([each.term.words] + each.phrases.map(SearchWords.phrase)).map {
                Self.whole($0, &self.prefixes)
            }
            self.queryWords += terms[0].words.count
            if each.term.isPart { terms += Self.readings(of: each.term.words.text, &self.prefixes) }
            for var term in terms {
                term.bit = 1 << UInt64(index % UInt64.bitWidth)
                self.wanted.formUnion(term.words.joined())
                for hash in term.words.first ?? [] { self.terms[hash, default: []].append(term) }
            }
        }
    }

    private static func whole(_ wanted: SearchWords, _ prefixes: inout Set<UInt64>) -> Term {
        var use = search_words_exact
        switch wanted {
        case .phrase, .prefix: break
        case .word(let word), .part(let word):
            // Several words without a space, such as a path, are a phrase.
            if Self.words(of: word, search_words_exact).count == 1 { use = search_words_forms }
        }
        var words = Self.words(of: wanted.text, use).map { Set($0.hashes) }
        if case .prefix = wanted, let last = words.popLast() {
            prefixes.formUnion(last)
            words.append(Set(last.map(WordHash.ofPrefix)))
        }
        return Term(words: words, isWhole: true)
    }

    /// In their order; none of them touch.
    package func places(in text: String) -> [TextPlace] { Self.inUnits(self.ranges(in: text), of: text) }

    /// The same as ranges of bytes.
    package func ranges(in text: String) -> [Range<Int>] {
        Array(Self.joined(self.matches(in: text)).prefix(Self.placesMax))
    }

    package func bestPlace(in text: String) -> BestPlace? { self.best(of: self.matches(in: text)) }

    /// The places, and which of them an excerpt should begin at. Of too many, those around that one are kept.
    package func placesAroundBest(in text: String) -> (places: [TextPlace], best: Int?) {
        let matches = self.matches(in: text)
        let all = Self.joined(matches)
        guard let place = self.best(of: matches), let best = all.firstIndex(where: { $0.overlaps(place.bytes) }) else {
            return ([], nil)
        }
        let skipped: Int = max(0, min(best - Self.placesMax / 4, all.count - Self.placesMax))
        return (Self.inUnits(Array(all[skipped...].prefix(Self.placesMax)), of: text), best - skipped)
    }

    private func best(of matches: [BestPlace.Match]) -> BestPlace? {
        BestPlace(among: matches, termCount: self.termCount, queryWords: self.queryWords)
    }

    private func matches(in text: String) -> [BestPlace.Match] {
        guard !self.terms.isEmpty else { return [] }
        let words = Self.words(
            of: text, search_words_document, among: self.wanted, self.prefixes, withParts: self.hasParts)
        return words.indices.compactMap { words[$0].hashes.isEmpty ? nil : self.match(at: $0, of: words) }
    }

    /// The terms that begin at this word. The match is as long as the longest.
    private func match(at place: Int, of words: [CutWord]) -> BestPlace.Match? {
        var match = BestPlace.Match(words: place..<place + 1, bytes: words[place].range)
        for hash in words[place].hashes {
            for term in self.terms[hash] ?? [] where place + term.words.count <= words.count {
                guard
                    zip(term.words, words[place...]).allSatisfy({ wanted, word in
                        word.hashes.contains(where: wanted.contains)
                    })
                else { continue }
                match.terms |= term.bit
                if term.isWhole { match.wholeTerms |= term.bit }
                match.words = place..<max(match.words.upperBound, place + term.words.count)
            }
        }
        match.bytes = match.bytes.lowerBound..<words[match.words.upperBound - 1].range.upperBound
        return match.terms == 0 ? nil : match
    }

    private static func joined(_ matches: [BestPlace.Match]) -> [Range<Int>] {
        var found: [Range<Int>] = []
        for match in matches {
            if let last = found.last, last.upperBound >= match.bytes.lowerBound {
                found[found.count - 1] = last.lowerBound..<max(last.upperBound, match.bytes.upperBound)
            } else {
                found.append(match.bytes)
            }
        }
        return found
    }

    /// Ranges of bytes, sorted and apart, in units of UTF-16.
    private static func inUnits(_ ranges: [Range<Int>], of text: String) -> [TextPlace] {
        guard !ranges.isEmpty else { return [] }
        var text = text
        return text.withUTF8 { bytes in
            var (byte, unit) = (0, 0)
            func units(to end: Int) -> Int {
                while byte < end {
                    if !UTF8.isContinuation(bytes[byte]) { unit += bytes[byte] >= 0xF0 ? 2 : 1 }
                    byte += 1
                }
                return unit
            }
            return ranges.map { range in
                let start = units(to: range.lowerBound)
                return TextPlace(offset: start, length: units(to: range.upperBound) - start)
            }
        }
    }
}

// MARK: Words

/// A word of a text, by the hashes of the forms that it has in the index.
private struct CutWord {
    var range: Range<Int>
    var hashes: [UInt64] = []
}

/// FNV-1a: it is made byte by byte, so that a word's beginnings have theirs on the way.
private struct WordHash {
    private(set) var value: UInt64 = 0xCBF2_9CE4_8422_2325

    mutating func feed(_ byte: UInt8) { self.value = (self.value ^ UInt64(byte)) &* 0x100_0000_01B3 }

    /// A beginning is not the word that is spelled so.
    static func ofPrefix(_ hash: UInt64) -> UInt64 { ~hash }
}

extension SearchMarks {
    private struct Cutting {
        let wanted: Set<UInt64>?
        let prefixes: Set<UInt64>
        var words: [CutWord] = []

        mutating func take(_ token: UnsafeRawBufferPointer, isBeside: Bool, _ range: Range<Int>) {
            if !isBeside || self.words.isEmpty { self.words.append(CutWord(range: range)) }
            var hash = WordHash()
            for byte in token {
                hash.feed(byte)
                if self.prefixes.contains(hash.value) { self.note(WordHash.ofPrefix(hash.value), range) }
            }
            if self.wanted?.contains(hash.value) ?? true { self.note(hash.value, range) }
        }

        /// A word behind percent escapes is longer than the one that it stands beside.
        private mutating func note(_ hash: UInt64, _ range: Range<Int>) {
            let last: Int = self.words.count - 1
            let known: Range<Int> = self.words[last].range
            self.words[last].hashes.append(hash)
            self.words[last].range = min(known.lowerBound, range.lowerBound)..<max(known.upperBound, range.upperBound)
        }
    }

    /// - Parameter wanted: nil for all.
    private static func words(
        of text: String, _ use: search_words_use, among wanted: Set<UInt64>? = nil, _ prefixes: Set<UInt64> = [],
        withParts: Bool = false
    ) -> [CutWord] {
        let cut = withParts ? search_parts_cut : search_words_cut
        var cutting = Cutting(wanted: wanted, prefixes: prefixes)
        var text = text
        text.withUTF8 { bytes in
            bytes.withMemoryRebound(to: CChar.self) { bytes in
                withUnsafeMutablePointer(to: &cutting) { cutting in
                    _ = cut(bytes.baseAddress, Int32(bytes.count), use, cutting) {
                        cutting, flags, token, count, start, end in
                        cutting?.assumingMemoryBound(to: Cutting.self).pointee.take(
                            UnsafeRawBufferPointer(start: token, count: Int(count)),
                            isBeside: flags & Int32(search_words_beside) != 0, Int(start)..<Int(end))
                        return 0
                    }
                }
            }
        }
        return cutting.words
    }
}

// MARK: Parts

extension SearchMarks {
    private struct Readings {
        var terms: [Term] = []
        var prefixes: Set<UInt64> = []

        mutating func take(_ token: UnsafeRawBufferPointer, flags: Int) {
            if self.terms.isEmpty || flags & search_parts_anew != 0 { self.terms.append(Term()) }
            var hash = WordHash()
            for byte in token { hash.feed(byte) }
            let isPrefix: Bool = flags & search_parts_prefix != 0
            if isPrefix { self.prefixes.insert(hash.value) }
            let last: Int = self.terms.count - 1
            var word: Set<UInt64> = flags & search_words_beside != 0 ? self.terms[last].words.removeLast() : []
            word.insert(isPrefix ? WordHash.ofPrefix(hash.value) : hash.value)
            self.terms[last].words.append(word)
        }
    }

    /// See `search_parts_wanted`.
    private static func readings(of text: String, _ prefixes: inout Set<UInt64>) -> [Term] {
        var readings = Readings()
        var text = text
        text.withUTF8 { bytes in
            bytes.withMemoryRebound(to: CChar.self) { bytes in
                withUnsafeMutablePointer(to: &readings) { readings in
                    _ = search_parts_wanted(bytes.baseAddress, Int32(bytes.count), readings) {
                        readings, flags, token, count, _, _ in
                        readings?.assumingMemoryBound(to: Readings.self).pointee.take(
                            UnsafeRawBufferPointer(start: token, count: Int(count)), flags: Int(flags))
                        return 0
                    }
                }
            }
        }
        prefixes.formUnion(readings.prefixes)
        return readings.terms
    }
}
