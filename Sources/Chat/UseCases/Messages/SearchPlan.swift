import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel

/// Turns a search's filters into the conditions that shards test.
///
/// Several `from:`, `in:` or `type:` mean any of them. All other filters must hold together.
struct SearchPlan {
    /// Nil if nothing can match.
    private(set) var request: SearchRequest?
    /// False if a filter could not consider the viewer's conversations in a stopped shard.
    private(set) var hasAllShards = true
    /// Words that are the name of too many people to look for their mentions.
    private(set) var commonNames: [String] = []

    private var names: SearchNames
    private var wanted: SearchRequest
    /// Nil while no filter has narrowed them.
    private var authors: Set<UserID>?
    private var places: Set<ChannelID>?
    private var scope: Set<ChannelID>?
    private var isSavedOnly = false
    private var isHopeless = false
    /// The viewer's direct and group conversations with their people, once a filter has needed them.
    private var conversations: [ChannelID: [UserID]]?

    private var actions: ChatActions { self.names.actions }
    private var viewer: Principal { self.names.viewer }
    /// The query's words that turned out to be the rest of a name.
    var usedWords: [String] { self.names.usedWords }

    /// - Parameter zone: where days begin. By default, that of the viewer's quiet hours.
    init(_ text: SearchText, limit: UInt32, zone: SearchZone?, _ names: SearchNames) async throws {
        self.names = names
        self.wanted = SearchRequest(terms: [], channels: [], limit: limit)
        let zone = if let zone { zone } else { try await self.defaultZone(for: text) }
        for filter in text.filters { try await self.take(filter, zone) }
        self.wanted.terms = text.terms(without: self.usedWords)
        if self.isSavedOnly { self.narrow(to: self.wanted.filters.messages.map(\.channel)) }
        if let places { self.narrow(to: places) }
        if let excluded = self.scope?.intersection(self.wanted.filters.excludedChannels) {
            self.scope?.subtract(excluded)
            self.wanted.filters.excludedChannels = []
        }
        if let excluded = self.authors?.intersection(self.wanted.filters.excludedAuthors) {
            self.authors?.subtract(excluded)
            self.wanted.filters.excludedAuthors = []
        }
        guard !self.isHopeless, self.scope?.isEmpty != true, self.authors?.isEmpty != true else { return }
        self.wanted.channels = self.scope?.sorted() ?? []
        let authors = self.authors?.sorted() ?? []
        if authors.count == 1 { self.wanted.author = authors[0] } else { self.wanted.filters.authors = authors }
        self.request = self.wanted
    }

    /// Looks for other words under the same filters.
    mutating func ask(for term: SearchTerm, limit: UInt32) {
        self.request?.terms = [term]
        self.request?.limit = limit
    }

    /// Lets the terms match the names in mentions, as readers see them.
    mutating func addAliases(inAnySpelling: Bool = false) async throws {
        guard var request = self.request else { return }
        do {
            let aliases = try await self.names.aliases(of: request.terms, inAnySpelling: inAnySpelling)
            self.commonNames = aliases.commonNames
            for (index, users) in aliases.people.enumerated() where !users.isEmpty {
                if request.terms[index].isExcluded {
                    request.filters.excludedMentioned += users
                } else {
                    request.filters.aliases.append(.init(term: UInt16(index), users: users))
                }
            }
            self.request = request
        } catch let error as ServiceError where error.isShardUnavailable {
            // Whom a guest knows may depend on a stopped shard.
            self.hasAllShards = false
        }
    }

    private mutating func take(_ filter: SearchFilter, _ zone: SearchZone) async throws {
        let isExcluded = filter.isExcluded
        switch filter.condition {
        case .from(let subject):
            let person = try await self.names.person(subject, of: filter).map { [$0] } ?? []
            if isExcluded {
                self.wanted.filters.excludedAuthors += person
            } else {
                self.authors = (self.authors ?? []).union(person)
            }
        case .mentions(let subject):
            let person = try await self.names.person(subject, of: filter).map { [$0] } ?? []
            if isExcluded {
                self.wanted.filters.excludedMentioned += person
            } else {
                self.wanted.filters.mentioned += person
            }
        case .place(let subject):
            let channel = try await self.names.place(subject, of: filter).map { [$0] } ?? []
            if isExcluded {
                self.wanted.filters.excludedChannels += channel
            } else {
                self.places = (self.places ?? []).union(channel)
            }
        case .with(let subject):
            try await self.takeConversations(with: self.names.person(subject, of: filter), isExcluded: isExcluded)
        case .to(let subject):
            let person = try await self.names.person(subject, of: filter)
            try await self.takeConversations(with: person, isExcluded: false)
            self.wanted.filters.excludedAuthors += person.map { [$0] } ?? []
        case .direct: try await self.takeConversations(with: nil, isExcluded: isExcluded)
        case .feature(let bit):
            if isExcluded { self.wanted.filters.excludedFeatures |= bit } else { self.wanted.features |= bit }
            if self.wanted.features & self.wanted.filters.excludedFeatures != 0 { self.isHopeless = true }
        case .reaction(let name):
            guard self.actions.hasSixthVersion else {
                throw Problem(
                    .unsupportedVersion, detail: "This filter needs data version 6. Finalize the upgrade first.")
            }
            let emoji: String = EmojiNames(custom: self.actions.chat.directory.emoji).resolve(name)
            if isExcluded {
                self.wanted.filters.excludedReactions.append(emoji)
            } else {
                self.wanted.filters.reactions.append(emoji)
                try await self.take(SearchFilter(.feature(SearchFeature.reaction)), zone)
            }
        case .type(let types):
            if isExcluded { self.wanted.filters.excludedTypes += types } else { self.wanted.filters.types += types }
        case .bot:
            guard self.actions.hasSeventhVersion else {
                throw Problem(
                    .unsupportedVersion, detail: "This filter needs data version 7. Finalize the upgrade first.")
            }
            if self.wanted.filters.isByBot == isExcluded { self.isHopeless = true }
            self.wanted.filters.isByBot = !isExcluded
        case .saved:
            let saved = try await self.actions.answer(ListSaved(self.viewer.user), self.names.consistency)
            if isExcluded {
                self.wanted.filters.excludedMessages = saved.map(\.message)
            } else {
                self.wanted.filters.messages = saved.map(\.message)
                self.isSavedOnly = true
            }
        case .before(let time):
            let first = time.span(in: zone, now: self.actions.now()).lowerBound
            if isExcluded { self.limit(after: first - 1) } else { self.limit(before: first) }
        case .after(let time):
            let last = time.span(in: zone, now: self.actions.now()).upperBound
            if isExcluded { self.limit(before: last + 1) } else { self.limit(after: last) }
        case .during(let time):
            let span = time.span(in: zone, now: self.actions.now())
            self.limit(after: span.lowerBound - 1)
            self.limit(before: span.upperBound + 1)
        }
    }

    private mutating func limit(before milliseconds: Int64) {
        self.wanted.before = Timestamp(milliseconds: min(milliseconds, self.wanted.before?.milliseconds ?? .max))
    }

    private mutating func limit(after milliseconds: Int64) {
        self.wanted.after = Timestamp(milliseconds: max(milliseconds, self.wanted.after?.milliseconds ?? .min))
    }

    private mutating func narrow(to channels: some Sequence<ChannelID>) {
        self.scope = self.scope?.intersection(channels) ?? Set(channels)
    }

    /// - Parameter person: nil for all conversations.
    private mutating func takeConversations(with person: UserID?, isExcluded: Bool) async throws {
        if self.conversations == nil { try await self.readConversations() }
        let found = (self.conversations ?? [:]).filter { _, people in person.map(people.contains) ?? true }.keys
        if isExcluded { self.wanted.filters.excludedChannels += found.sorted() } else { self.narrow(to: found) }
    }

    private mutating func readConversations() async throws {
        let consistency = self.names.consistency
        let joined = try await self.actions.answer(GetSidebar(self.viewer.user), consistency).channels
        let found = try await self.actions.availableChannels(joined, viewer: self.viewer, consistency, forSidebar: true)
        var conversations: [ChannelID: [UserID]] = [:]
        for view in found.available where view.channel.type.isDirectOrGroup {
            guard let side = view.side else { throw Problem(.unsupportedVersion) }
            conversations[view.channel.id] = side.people
        }
        self.conversations = conversations
        self.hasAllShards = found.unavailable.isEmpty
    }

    private func defaultZone(for text: SearchText) async throws -> SearchZone {
        guard text.filters.contains(where: \.needsZone) else { return .utc }
        let settings = try await self.actions.answer(GetSidebar(self.viewer.user), self.names.consistency).settings
        guard let quiet = settings.quiet else { return .utc }
        if let named = quiet.zone, let zone = SearchZone(named: named.name) { return zone }
        return SearchZone(offsetMinutes: Int(quiet.offsetMinutes))
    }
}

extension SearchFilter {
    fileprivate var needsZone: Bool {
        switch self.condition {
        case .before(.moment), .after(.moment), .during(.moment): false
        case .before, .after, .during: true
        case .from, .to, .with, .mentions, .place, .feature, .reaction, .type, .direct, .saved, .bot: false
        }
    }
}
