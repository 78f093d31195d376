import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel

extension ChatActions {
    /// Resolves the names and days of a search.
    ///
    /// - Parameter zone: where days begin. By default, that of the viewer's quiet hours.
    /// - Returns: nil if it names an unknown user or channel, so that nothing can match.
    package func searchRequest(
        for text: SearchText, after position: SearchPosition? = nil, limit: UInt32, zone: SearchZone? = nil,
        viewer: UserID, _ consistency: Consistency = .linearizable
    ) async throws -> SearchRequest? {
        let zone = if let zone { zone } else { try await self.zone(for: text, of: viewer, consistency) }
        var request = SearchRequest(
            terms: text.terms, channels: [], features: text.features,
            before: text.before.map { $0.begin(in: zone) }.min(),
            after: text.after.map { $0.end(in: zone) }.max(), position: position, limit: limit)
        if let from = text.from {
            guard let author = try await self.author(from, viewer: viewer, consistency) else { return nil }
            request.author = author
        }
        if let name = text.channel {
            guard let channel = try await self.channel(named: name, consistency) else { return nil }
            request.channels = [channel]
        }
        return request
    }

    private func zone(for text: SearchText, of user: UserID, _ consistency: Consistency) async throws -> SearchZone {
        let hasDay = (text.before + text.after).contains { if case .day = $0 { true } else { false } }
        guard hasDay else { return .utc }
        let settings = try await self.answer(GetSidebar(user), consistency).settings
        guard let quiet = settings.quiet else { return .utc }
        if let named = quiet.zone, let zone = SearchZone(named: named.name) { return zone }
        return SearchZone(offsetMinutes: Int(quiet.offsetMinutes))
    }

    private func author(_ text: String, viewer: UserID, _ consistency: Consistency) async throws -> UserID? {
        if let id = UserID(text) { return id }
        if text.lowercased() == "me" { return viewer }
        let name = UniqueName(kind: .user, name: FoldedName.username(text))
        if let account = self.chat.directory.accounts.account(mentionedAs: name.name) { return account.id }
        guard case .user(let id) = try await self.answer(GetNameOwner(name), consistency) else { return nil }
        return id
    }

    package func channel(named text: String, _ consistency: Consistency) async throws -> ChannelID? {
        if let id = ChannelID(text) { return id }
        for form in FoldedName.channelForms(text) {
            let name = UniqueName(kind: .channel, name: form)
            if case .channel(let id) = try await self.answer(GetNameOwner(name), consistency) { return id }
        }
        return nil
    }

    /// The messages that match and that the viewer may see now, from the shards that are available.
    ///
    /// - Returns: also their order, which is the newest first if the text wants no word.
    package func searchMessages(
        _ text: SearchText, order: SearchOrder = .newest, after position: SearchPosition? = nil, limit: UInt32,
        zone: SearchZone? = nil, viewer: Principal, _ consistency: Consistency = .linearizable
    ) async throws -> (hits: [SearchHit], order: SearchOrder, hasAllShards: Bool) {
        guard
            var request = try await self.searchRequest(
                for: text, after: position, limit: limit, zone: zone, viewer: viewer.user, consistency)
        else { return ([], order, true) }
        if text.terms.contains(where: { !$0.isExcluded }) { request.order = order }
        let found = try await self.chat.searchAvailable(request, viewer: viewer, consistency: consistency)
        guard found.isIndexed else { throw Problem(.searchBehind) }
        return (found.hits, request.order, found.hasAllShards)
    }
}
