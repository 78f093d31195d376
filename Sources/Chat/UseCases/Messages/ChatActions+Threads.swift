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
        let found = try await self.chat.askAvailable(self.chat.groupedByShard(channels), consistency: consistency) {
            $0.add(ListThreads($1, viewer: reader, isUnreadOnly: isUnreadOnly, before: before, limit: limit))
        }
        let page = found.available.flatMap(\.threads).sorted { $0.place > $1.place }.prefix(Int(limit))
        let roots = try await self.availableMessages(page.map(\.root), viewer: reader, consistency)
        return ThreadPage(
            threads: page.compactMap { thread in roots.available[thread.root].map { ($0, thread.state) } },
            next: page.count == Int(limit) ? page.last?.place : nil,
            unread: found.available.reduce(0) { $0 + $1.unread },
            unavailable: Set(found.unavailable + roots.unavailable).sorted())
    }

    /// Those of these messages that the viewer may see and that are still there: a query for each channel. None as long as a
    /// node of the version before may be asked.
    package func availableMessages(
        _ messages: [MessageID], viewer: Principal, _ consistency: Consistency, isOptional: Bool = false
    ) async throws -> Partial<[MessageID: MessageView]> {
        guard self.chat.directory.registry.activeVersion >= .second else { return Partial([:], unavailable: []) }
        let byChannel = Dictionary(grouping: messages, by: \.channel)
        let found = try await self.chat.askAvailable(byChannel.keys.sorted().map { [$0] }, consistency: consistency) {
            reads, group in
            let query = GetMessages(group[0], seqs: byChannel[group[0], default: []].map(\.seq), viewer: viewer)
            return reads.add(query, isOptional: isOptional).map { $0.messages }.replacingRefusal(with: [])
        }
        let views = Dictionary(found.available.joined().map { ($0.id, $0) }) { first, _ in first }
        return Partial(views, unavailable: found.unavailable)
    }
}
