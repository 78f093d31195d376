import ChatMachine
import ChatModel
import ChatService
import ClusterModel
import HashTreeCollections

extension ChatActions {
    /// The active guests among a channel's members, sorted. Empty for a viewer who is not a member.
    ///
    /// A channel's shard does not know roles. So this goes through the members or the guests, whichever are fewer.
    package func guests(in channel: ChannelID, viewer: Principal, _ consistency: Consistency) async throws -> [UserID] {
        let guests = self.chat.directory.accounts.guests
        guard !guests.isEmpty else { return [] }
        let view = try await self.channel(channel, viewer: viewer, consistency)
        guard view.member != nil else { return [] }
        let pageLength = ShardMachine.pageMax
        var found: [UserID] = []
        if view.channel.memberCount < guests.count {
            var page: [MemberRecord] = []
            repeat {
                let query = ListMembers(channel, viewer: viewer, after: page.last?.user, limit: UInt32(pageLength))
                page = try await self.answer(query, consistency)
                found += page.map(\.user).filter(guests.contains)
            } while page.count == pageLength
        } else {
            let all = Array(guests)
            for start in stride(from: 0, to: all.count, by: pageLength) {
                let part = Array(all[start...].prefix(pageLength))
                found += try await self.answer(FindSharing([channel], part, viewer: viewer), consistency)
            }
        }
        return found.sorted()
    }

    package func links(of channel: ChannelID, viewer: Principal, _ consistency: Consistency) async throws
        -> ChannelLinks
    {
        if self.hasFifthVersion { return try await self.answer(GetChannelLinks(channel, viewer: viewer), consistency) }
        let pins = try await self.answer(ListPins(channel, viewer: viewer), consistency).messages
        return ChannelLinks(pins: pins.map(\.id.seq), bookmarks: [])
    }

    /// Newest first. A page ends with all changes of its last event, so the next one can begin before that seq.
    package func changes(
        of channel: ChannelID, before: UInt64, limit: Int, viewer: Principal, _ consistency: Consistency
    ) async throws -> (page: [ChannelChange], hasMore: Bool) {
        guard self.hasFifthVersion else {
            _ = try await self.channel(channel, viewer: viewer, consistency)
            return ([], false)
        }
        // An event has at most two changes.
        let query = ListChannelChanges(channel, viewer: viewer, before: before, limit: UInt32(limit + 2))
        let found = try await self.answer(query, consistency)
        let lastSeq = found.prefix(limit).last?.seq ?? 0
        let page = found.filter { $0.seq >= lastSeq }
        return (page, page.count < found.count)
    }
}
