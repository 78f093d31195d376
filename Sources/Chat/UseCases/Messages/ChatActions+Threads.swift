import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel

// A channel's shard stores who follows its threads, so only the shards of the user's channels are asked.

extension ChatActions {
    /// A page of the threads that somebody follows.
    package struct ThreadPage: Sendable {
        /// Newest activity first, each with its first message.
        package let threads: [(root: MessageView, state: ThreadState)]
        /// Where the next page begins; nil at the end.
        package let next: ThreadPlace?
        /// Threads with unread replies, of all pages.
        package let unread: UInt32
        /// Channels whose threads are missing.
        package let unavailable: [ChannelID]
    }

    package func threads(
        followedBy reader: Principal, isUnreadOnly: Bool, before: ThreadPlace?, limit: UInt32,
        _ consistency: Consistency
    ) async throws -> ThreadPage {
        guard self.chat.directory.registry.activeVersion >= .second else { throw Problem(.unsupportedVersion) }
        let channels = try await self.answer(ListMemberships(reader.user), consistency)
        let groups: [[ChannelID]] = self.chat.groupedByShard(channels)
        let list: @Sendable ([ChannelID]) -> ListThreads = {
            ListThreads($0, viewer: reader, isUnreadOnly: isUnreadOnly, before: before, limit: limit)
        }
        let found: FoundThreads
        if self.chat.directory.registry.activeVersion >= .sixth {
            found = try await self.rankedThreads(in: groups, list, of: reader, limit: limit, consistency)
        } else {
            found = try await self.mergedThreads(in: groups, list, limit: limit, consistency)
        }
        let roots = try await self.availableMessages(found.threads.map(\.root), viewer: reader, consistency)
        return ThreadPage(
            threads: found.threads.compactMap { thread in roots.available[thread.root].map { ($0, thread.state) } },
            next: found.places.count == Int(limit) ? found.places.last : nil, unread: found.unread,
            unavailable: Set(found.unavailable + roots.unavailable).sorted())
    }

    private struct FoundThreads: Sendable {
        let places: [ThreadPlace]
        /// Those of `places` that the reader still follows, in the same order.
        let threads: [FollowedThread]
        let unread: UInt32
        let unavailable: [ChannelID]
    }

    /// Asks for times first, so that no shard reads old history for threads that the page then lacks.
    private func rankedThreads(
        in groups: [[ChannelID]], _ list: @Sendable ([ChannelID]) -> ListThreads, of reader: Principal, limit: UInt32,
        _ consistency: Consistency
    ) async throws -> FoundThreads {
        var ranking: ThreadRanking = ThreadRanking(groups, limit: limit)
        while !ranking.pending.isEmpty {
            let since: Timestamp? = ranking.since
            let found: Partial<[[ChannelID: ThreadPlaces]]> = try await self.chat.askAvailable(
                ranking.pending, consistency: consistency
            ) { (reads: inout ReadSet, group: [ChannelID]) -> PendingResult<[ChannelID: ThreadPlaces]> in
                reads.add(ListThreadPlaces(list(group), since: since)).map { [group[0]: $0] }
            }
            var results: [ChannelID: ThreadPlaces] = [:]
            for result in found.available { results.merge(result) { first, _ in first } }
            ranking.take(results)
        }
        let places: [ThreadPlace] = ranking.places
        let channels: [ChannelID] = Set(places.map { $0.root.channel }).sorted()
        let states: Partial<[[FollowedThread]]> = try await self.chat.askAvailable(
            self.chat.groupedByShard(channels), consistency: consistency
        ) { (reads: inout ReadSet, group: [ChannelID]) -> PendingResult<[FollowedThread]> in
            reads.add(GetFollowedThreads(places.filter { group.contains($0.root.channel) }, viewer: reader))
        }
        return FoundThreads(
            places: places, threads: states.available.joined().sorted { $0.place > $1.place }, unread: ranking.unread,
            unavailable: ranking.unavailable + states.unavailable)
    }

    /// Nodes before data version 6 know only the query for a whole page from each shard.
    private func mergedThreads(
        in groups: [[ChannelID]], _ list: @Sendable ([ChannelID]) -> ListThreads, limit: UInt32,
        _ consistency: Consistency
    ) async throws -> FoundThreads {
        let found = try await self.chat.askAvailable(groups, consistency: consistency) { $0.add(list($1)) }
        let page = found.available.flatMap(\.threads).sorted { $0.place > $1.place }.prefix(Int(limit))
        return FoundThreads(
            places: page.map(\.place), threads: Array(page), unread: found.available.reduce(0) { $0 + $1.unread },
            unavailable: found.unavailable)
    }

    /// Those of these messages that the viewer may see and that are still there: a query for each channel. None as long as a
    /// node of the version before may be asked.
    package func availableMessages(
        _ messages: [MessageID], viewer: Principal, _ consistency: Consistency, isOptional: Bool = false
    ) async throws -> Partial<[MessageID: MessageView]> {
        guard self.chat.directory.registry.activeVersion >= .second else { return Partial([:], unavailable: []) }
        var groups = messages.sortedGroups { $0.channel }.map(\.value)
        var views: [MessageID: MessageView] = [:]
        var unavailable: [ChannelID] = []
        while !groups.isEmpty {
            var reads = ReadSet()
            let asked = groups.map { group in
                let query = GetMessages(group[0].channel, seqs: group.map(\.seq), viewer: viewer)
                return (group, reads.add(query, isOptional: isOptional).map { $0.messages }.replacingRefusal(with: []))
            }
            let results = await self.chat.results(of: reads, consistency: consistency)
            groups = []
            for (group, pending) in asked {
                switch results[pending] {
                case .success(let found): for view in found { views[view.id] = view }
                // A second round reads them one by one, so that a damaged message costs only its own row.
                case .failure(.damaged) where group.count > 1: groups += group.map { [$0] }
                case .failure(let error) where error.isShardUnavailable || error == .damaged:
                    unavailable.append(group[0].channel)
                case .failure(let error): throw error
                }
            }
        }
        return Partial(views, unavailable: unavailable)
    }
}
