import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel
import HTTPTypes
import Hummingbird
import Identity
import UseCases

// Finding messages. Files are found in FileLists.swift, people in the directory.

extension RestService {
    var searchRoutes: [RestRoute] {
        [
            RestRoute(.get, "/v1/search/messages", .bearer(.read), doc: .searchMessages) {
                try await self.searchMessages($0)
            },
            RestRoute(.post, "/v1/admin/search/rebuild", .admin(.account), doc: .rebuildSearch) {
                try await self.rebuildSearch($0)
            },
        ]
    }

    /// Messages that the caller may see now and that fit, from all shards.
    private func searchMessages(_ call: RestCall) async throws -> RestAnswer {
        let viewer = try call.actor
        let limit = try call.limit()
        let text = try Self.searchText(call)
        try self.spendSearch(viewer.user, call)
        let page = ListPage(
            name: "messages found by \(Self.searchParameters.map { "\($0)=\(call.query[$0] ?? "")" })",
            reader: viewer.user, cursors: SignedCursors(try self.secrets()))
        let position = try page.position(call.query["cursor"], SearchPosition.init(cursor:))
        guard var request = try await self.request(for: text, position, limit, call) else {
            // Nobody of that name, no such channel: nothing fits.
            return .json { page.write([] as [SearchHit], next: nil, lacks: .shards(false), to: &$0) { _, _ in } }
        }
        // Without a word that is wanted nothing fits better than anything else.
        if call.query["sort"] == SearchOrder.relevance.name, text.terms.contains(where: { !$0.isExcluded }) {
            request.order = .relevance
        }
        let order = request.order
        let found = try await self.chat.searchAvailable(request, viewer: viewer, consistency: call.consistency)
        guard found.isIndexed else { throw Problem(.searchBehind) }
        let hits = found.hits
        let last = hits.count == Int(limit) ? hits.last.map { SearchPosition($0, in: order).cursor } : nil
        let marks = SearchMarks(text.terms)
        return await .json(texts: hits.map(\.message).textBytes) { writer in
            page.write(hits, next: last, lacks: .shards(!found.hasAllShards), to: &writer) {
                $0.hit($1, marks, in: order, for: viewer.user, isBot: self.chat.isBot)
            }
        }
    }

    // MARK: What is asked

    /// What shapes the list beside its page.
    private static let searchParameters = ["q", "channel_id", "from", "has", "before", "after", "time_zone", "sort"]

    /// The text and the parameters, which say the same as its operators.
    private static func searchText(_ call: RestCall) throws(Problem) -> SearchText {
        let text = try Self.filters(call, with: try SearchText(call.query["q"] ?? ""))
        guard !text.isEmpty else {
            throw Problem([FieldError(field: "q", detail: "must contain at least one search term")])
        }
        return text
    }

    /// The text, and what other parameters say beside it.
    static func filters(_ call: RestCall, with text: SearchText) throws(Problem) -> SearchText {
        var text = text
        func refuse(_ field: String, _ detail: String) -> Problem {
            Problem([FieldError(field: field, detail: detail)])
        }
        if let sort = call.query["sort"], SearchOrder(name: sort) == nil {
            throw refuse("sort", "must be 'newest' or 'relevance'")
        }
        if let channel = call.query["channel_id"] {
            guard text.channel == nil else { throw refuse("channel_id", "cannot be combined with 'in:'") }
            text.channel = channel
        }
        if let from = call.query["from"] {
            guard text.from == nil else { throw refuse("from", "cannot be combined with 'from:'") }
            text.from = from
        }
        for name in call.query["has"]?.split(separator: ",") ?? [] {
            guard let feature = SearchText.feature(String(name)) else {
                throw refuse("has", "must be link, file, pin or reaction")
            }
            text.features |= feature
        }
        if let before = call.query["before"] {
            guard let time = SearchTime(before) else {
                throw refuse("before", "must be a date or an RFC 3339 timestamp")
            }
            text.before.append(time)
        }
        if let after = call.query["after"] {
            guard let time = SearchTime(after) else { throw refuse("after", "must be a date or an RFC 3339 timestamp") }
            text.after.append(time)
        }
        if let zone = call.query["time_zone"], SearchZone(named: zone) == nil {
            throw refuse("time_zone", "must be a time zone name, such as 'Europe/Berlin'")
        }
        return text
    }

    /// - Returns: nil when a name in it is nobody's.
    func request(
        for text: SearchText, _ position: SearchPosition?, _ limit: UInt32, _ call: RestCall
    ) async throws -> SearchRequest? {
        let zone = try await self.zone(for: text, call)
        var request = SearchRequest(
            terms: text.terms, channels: [], features: text.features,
            before: text.before.map { $0.begin(in: zone) }.min(),
            after: text.after.map { $0.end(in: zone) }.max(), position: position, limit: limit)
        if let from = text.from {
            guard let author = try await self.author(from, call) else { return nil }
            request.author = author
        }
        if let name = text.channel {
            guard let channel = try await self.channel(named: name, call.consistency) else { return nil }
            request.channels = [channel]
        }
        return request
    }

    /// The clock by which the caller's days begin: the one that is named, or that of the caller's quiet hours.
    private func zone(for text: SearchText, _ call: RestCall) async throws -> SearchZone {
        if let zone = call.query["time_zone"].flatMap({ SearchZone(named: $0) }) { return zone }
        let hasDay = (text.before + text.after).contains { if case .day = $0 { true } else { false } }
        guard hasDay else { return .utc }
        let settings = try await self.answer(GetSidebar(try call.actor.user), call.consistency).settings
        guard let quiet = settings.quiet else { return .utc }
        if let named = quiet.zone, let zone = SearchZone(named: named.name) { return zone }
        return SearchZone(offsetMinutes: Int(quiet.offsetMinutes))
    }

    private func author(_ text: String, _ call: RestCall) async throws -> UserID? {
        if let id = UserID(text) { return id }
        if text.lowercased() == "me" { return try call.actor.user }
        let name = UniqueName(kind: .user, name: FoldedName.username(text))
        if let account = self.chat.directory.accounts.account(mentionedAs: name.name) { return account.id }
        guard case .user(let id) = try await self.answer(GetNameOwner(name), call.consistency) else { return nil }
        return id
    }

    func channel(named text: String, _ consistency: Consistency) async throws -> ChannelID? {
        if let id = ChannelID(text) { return id }
        for form in FoldedName.channelForms(text) {
            let name = UniqueName(kind: .channel, name: form)
            if case .channel(let id) = try await self.answer(GetNameOwner(name), consistency) { return id }
        }
        return nil
    }

    /// A search asks every shard: fewer of them are allowed than of other requests.
    func spendSearch(_ user: UserID, _ call: RestCall) throws(Problem) {
        guard self.settings.rateLimits else { return }
        let allowance = self.searches.take(user, at: self.now())
        call.context.allowance.set(allowance)
        guard allowance.isAllowed else {
            throw Problem(.rateLimited, retryAfterSeconds: Int(allowance.retryAfterSeconds))
        }
    }
}

extension SearchPosition {
    fileprivate init(_ hit: SearchHit, in order: SearchOrder) {
        let rank =
            switch order {
            case .newest: hit.message.createdAt.milliseconds
            case .relevance: hit.score
            }
        self.init(rank: rank, message: hit.message.id)
    }

    fileprivate var cursor: String { "\(self.rank) \(self.message)" }
    fileprivate init?(cursor: String) {
        let parts = cursor.split(separator: " ")
        guard parts.count == 2, let rank = Int64(parts[0]), let message = MessageID(parts[1]) else { return nil }
        self.init(rank: rank, message: message)
    }
}

extension JSONWriter {
    fileprivate mutating func hit(
        _ hit: SearchHit, _ marks: SearchMarks, in order: SearchOrder, for viewer: UserID, isBot: (UserID) -> Bool
    ) {
        self.beginObject()
        self.key("message")
        self.message(hit.message, showsClientID: hit.message.author == viewer, isBot: isBot)
        self.key("matches")
        self.beginArray()
        for place in marks.places(in: hit.message.content.text) {
            self.beginObject()
            self.field("offset", place.offset)
            self.field("length", place.length)
            self.endObject()
        }
        self.endArray()
        self.field("highlight", hit.highlight)
        // Higher is better for people; the index has it the other way round.
        if order == .relevance { self.field("score", -hit.score) }
        self.endObject()
    }
}
