import ClusterModel

/// The bits of `SearchRequest.features`, as the index stores them.
package enum SearchFeature {
    package static let link: UInt8 = 1
    package static let file: UInt8 = 2
    package static let pin: UInt8 = 4
    package static let reaction: UInt8 = 8
    package static let image: UInt8 = 16
    /// A reply, or a message that has replies.
    package static let thread: UInt8 = 32

    /// Those that an index of a data version before 5 has.
    package static let legacy: UInt8 = 15
}

/// The conditions of a search that nodes understand since data version 5.
package struct SearchFilters: Hashable, Sendable, Extensible {
    /// Readers see a mention as a display name, so a term also matches a mention of someone with such a name.
    package struct Alias: Hashable, Sendable {
        /// The position in `SearchRequest.terms`.
        package let term: UInt16
        package let users: [UserID]

        package init(term: UInt16, users: [UserID]) {
            self.term = term
            self.users = users
        }
    }

    /// Any of them. Empty: anyone.
    package var authors: [UserID] = []
    package var excludedAuthors: [UserID] = []
    /// All of them.
    package var mentioned: [UserID] = []
    package var excludedMentioned: [UserID] = []
    package var excludedChannels: [ChannelID] = []
    package var excludedFeatures: UInt8 = 0
    /// Any of them. Empty: any message.
    package var messages: [MessageID] = []
    package var excludedMessages: [MessageID] = []
    package var aliases: [Alias] = []
    /// Emoji, as `EmojiNames.resolve` gives them. A hit has a reaction with each.
    package var reactions: [String] = []
    package var excludedReactions: [String] = []
    /// Values of `FileType`. A hit has a file of any of them. Empty: any message.
    package var types: [String] = []
    package var excludedTypes: [String] = []
    /// Terms and types apply to each file by itself, and a term also matches any part of a name. The hits are then only
    /// candidates: their `files` are those that match, and may be none.
    package var isForFiles = false
    /// With `isForFiles`: only names match.
    package var ignoresFileTexts = false
    /// Whether the author is a bot or a webhook. Nil: anyone.
    package var isByBot: Bool? {
        get { self.wantsBots || self.excludesBots ? self.wantsBots : nil }
        set { (self.wantsBots, self.excludesBots) = (newValue == true, newValue == false) }
    }
    private var wantsBots: Bool = false
    private var excludesBots: Bool = false

    package static let taggedFields: [TaggedField<Self>] = [
        TaggedField(1, \.reactions, since: .sixth),
        TaggedField(2, \.excludedReactions, since: .sixth),
        TaggedField(3, \.types, since: .sixth),
        TaggedField(4, \.excludedTypes, since: .sixth),
        TaggedField(5, \.isForFiles, since: .sixth),
        TaggedField(6, \.ignoresFileTexts, since: .sixth),
        TaggedField(7, \.wantsBots, since: .seventh),
        TaggedField(8, \.excludesBots, since: .seventh),
    ]

    package init() {}

    package var isEmpty: Bool { self == SearchFilters() }
}

extension SearchRequest {
    /// Whether only the index of data version 5 can test its conditions.
    package var needsPostings: Bool {
        var filters = self.filters
        (filters.excludedChannels, filters.aliases) = ([], [])
        return !filters.isEmpty || self.features & ~SearchFeature.legacy != 0
    }

    /// Those whose mention counts as the term at this position.
    package func aliases(ofTerm term: Int) -> [UserID] {
        self.filters.aliases.first { Int($0.term) == term }?.users ?? []
    }
}

extension SearchFilters.Alias: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.term)
        writer.write(self.users)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(term: try reader.read(), users: try reader.readArray(bytesEach: 16))
    }
}

extension SearchFilters: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(fieldsOf: self, before: self.authors)
        for users in [self.excludedAuthors, self.mentioned, self.excludedMentioned] {
            writer.write(users)
        }
        writer.write(self.excludedChannels)
        writer.write(self.excludedFeatures)
        writer.write(self.messages)
        writer.write(self.excludedMessages)
        writer.write(self.aliases)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        let fields: EncodedFields = try reader.readFields()
        self.authors = try reader.readArray(bytesEach: 16)
        self.excludedAuthors = try reader.readArray(bytesEach: 16)
        self.mentioned = try reader.readArray(bytesEach: 16)
        self.excludedMentioned = try reader.readArray(bytesEach: 16)
        self.excludedChannels = try reader.readArray(bytesEach: 16)
        self.excludedFeatures = try reader.read()
        self.messages = try reader.readArray(bytesEach: 17)
        self.excludedMessages = try reader.readArray(bytesEach: 17)
        self.aliases = try reader.readArray(bytesEach: 3)
        try fields.assign(to: &self)
    }
}
