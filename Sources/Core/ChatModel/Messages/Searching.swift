import ClusterModel

// What a shard is asked to find, and what it finds.

/// The order of hits.
package enum SearchOrder: UInt16, Sendable, Hashable, NamedCase {
    case newest = 1
    case relevance = 2

    package var name: String {
        switch self {
        case .newest: "newest"
        case .relevance: "relevance"
        }
    }

    /// The order that cursors go on in: by time or score, then by channel and seq, the greatest first.
    package func comesFirst(_ left: SearchPosition, _ right: SearchPosition) -> Bool {
        if left.rank != right.rank { return self == .newest ? left.rank > right.rank : left.rank < right.rank }
        let (left, right) = (left.message, right.message)
        return left.channel != right.channel ? left.channel > right.channel : left.seq > right.seq
    }
}

/// What a term looks for. No syntax of the index gets through.
package enum SearchWords: Hashable, Sendable {
    case word(String)
    case prefix(String)
    case phrase(String)
    /// A word, its forms, and the words that it is a part of. Since data version 6.
    case part(String)

    package var text: String {
        switch self {
        case .word(let text), .prefix(let text), .phrase(let text), .part(let text): text
        }
    }
}

/// One condition on the text.
package struct SearchTerm: Hashable, Sendable {
    package let words: SearchWords
    package let isExcluded: Bool

    package init(words: SearchWords, isExcluded: Bool) {
        self.words = words
        self.isExcluded = isExcluded
    }

    /// The term for a search that asks for parts of words. One or two ASCII letters are a part of too many.
    package var asPart: SearchTerm {
        guard !self.isExcluded else { return self }
        switch self.words {
        case .word(let text) where text.utf8.count >= 3: return SearchTerm(words: .part(text), isExcluded: false)
        case .prefix(let text) where text.hasPrefix("*") && text.utf8.count > 3:
            return SearchTerm(words: .part(text), isExcluded: false)
        case .word, .prefix, .phrase, .part: return self
        }
    }

    /// The term with `words` in place of a part.
    package func narrowed(to words: (String) -> SearchWords) -> SearchTerm {
        guard case .part(let text) = self.words else { return self }
        return SearchTerm(words: words(text), isExcluded: self.isExcluded)
    }

    package var isPart: Bool { if case .part = self.words { true } else { false } }
}

/// A term with the phrases that can stand for it: both terms of `python 3.11` are met by *python3.11*.
package struct TermReadings: Sendable {
    package var term: SearchTerm
    package var phrases: [String] = []

    package static func all(of terms: [SearchTerm]) -> [TermReadings] {
        var all: [TermReadings] = terms.map { TermReadings(term: $0) }
        for index in terms.indices.dropFirst() where terms[index - 1].isPart || terms[index].isPart {
            guard let name = all[index - 1].word, let number = all[index].word, name.last?.isLetter == true,
                number.first?.isNumber == true
            else { continue }
            for each in index - 1...index { all[each].phrases.append(name + number) }
        }
        return all
    }

    private var word: String? {
        switch self.term.words {
        case .word(let text), .part(let text): self.term.isExcluded ? nil : text
        case .prefix, .phrase: nil
        }
    }
}

/// Where a page of hits ended: milliseconds or a score, and the message that stood there.
package struct SearchPosition: Hashable, Sendable {
    package let rank: Int64
    package let message: MessageID

    package init(rank: Int64, message: MessageID) {
        self.rank = rank
        self.message = message
    }
}

/// Where a shard's first hits stand.
package struct FoundPositions: Hashable, Sendable {
    package let positions: [SearchPosition]
    /// False if the index is behind. There are no positions then.
    package let isComplete: Bool
    /// Set if the budget was spent: messages before this millisecond were not searched.
    package let horizon: Int64?

    package init(_ positions: [SearchPosition], isComplete: Bool, horizon: Int64? = nil) {
        self.positions = positions
        self.isComplete = isComplete
        self.horizon = horizon
    }
}

/// What is looked for. All conditions must hold.
package struct SearchRequest: Hashable, Sendable, Extensible {
    /// At most 64.
    package var terms: [SearchTerm]
    /// Empty: all that the viewer may see.
    package var channels: [ChannelID]
    package var author: UserID?
    /// Bits of `SearchFeature`; all of them.
    package var features: UInt8
    package var before: Timestamp?
    package var after: Timestamp?
    package var order: SearchOrder
    package var position: SearchPosition?
    package var limit: UInt32
    /// Empty before data version 5.
    package var filters = SearchFilters()
    /// The work that a shard may spend on finding where its hits stand, counted in postings. Nil: any amount.
    package var budget: UInt32?

    package static let taggedFields: [TaggedField<Self>] = [TaggedField(1, \.budget, since: .sixth)]

    package init(
        terms: [SearchTerm], channels: [ChannelID], author: UserID? = nil, features: UInt8 = 0,
        before: Timestamp? = nil, after: Timestamp? = nil, order: SearchOrder = .newest,
        position: SearchPosition? = nil, limit: UInt32
    ) {
        self.terms = terms
        self.channels = channels
        self.author = author
        self.features = features
        self.before = before
        self.after = after
        self.order = order
        self.position = position
        self.limit = limit
    }

    /// Leaves out the messages from this millisecond on.
    package mutating func narrow(before end: Int64) {
        self.before = Timestamp(milliseconds: min(end, self.before?.milliseconds ?? .max))
    }

    /// Leaves out the messages before this millisecond.
    package mutating func narrow(from start: Int64) {
        self.after = Timestamp(milliseconds: max(max(start, 0) - 1, self.after?.milliseconds ?? .min))
    }
}

/// A file of a message whose text or name has what was looked for.
package struct FileMatch: Hashable, Sendable, Extensible {
    package let file: FileID
    /// Plain text around the first match, in one line, or the name. Empty if the page had too much text to read.
    package let excerpt: String
    /// In a search for files: the page had too much text to find out whether this one matches.
    package var isUndecided: Bool

    package static let taggedFields: [TaggedField<Self>] = [TaggedField(1, \.isUndecided, since: .sixth)]

    package init(file: FileID, excerpt: String, isUndecided: Bool = false) {
        self.file = file
        self.excerpt = excerpt
        self.isUndecided = isUndecided
    }
}

/// A message that was found.
package struct SearchHit: Hashable, Sendable {
    package let message: MessageView
    /// A piece of the text around the hit, escaped, with marks.
    package let highlight: String
    /// Lower is better; 0 when the order is by time.
    package let score: Int64
    /// Empty before data version 5.
    package var files: [FileMatch]

    package init(message: MessageView, highlight: String, score: Int64, files: [FileMatch] = []) {
        self.message = message
        self.highlight = highlight
        self.score = score
        self.files = files
    }

    package func position(in order: SearchOrder) -> SearchPosition {
        SearchPosition(
            rank: order == .newest ? self.message.createdAt.milliseconds : self.score, message: self.message.id)
    }

    /// The matching files as the message names them.
    package var excerpts: [(file: AttachedFile, excerpt: String)] {
        self.files.compactMap { match in
            self.message.content.files.first { $0.id == match.file }.map { ($0, match.excerpt) }
        }
    }
}
