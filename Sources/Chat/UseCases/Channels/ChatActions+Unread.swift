import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel

extension ChatActions {
    /// Mentions are restored in this many pages of messages after the marked one.
    private static let mentionPagesMax = 20
    private static let mentionPageLength: UInt32 = 250

    /// Moves a read marker forward, or only counts.
    package func read(_ command: ReadChannel) async throws -> ReadState {
        // A marker that is already in place does not change, so the command may be repeated.
        guard let request = CountsRequest(command) else { return try await self.performRepeatedly(command) }
        do throws(ServiceError) {
            return try await request.answer(from: self.chat)
        } catch .refused(let refusal) {
            throw Problem(refusal)
        }
    }

    /// Marks a channel's messages from `seq` on as unread, with their mentions.
    package func markUnread(_ channel: ChannelID, from seq: UInt64, by actor: Principal) async throws -> ReadState {
        guard self.hasFourthVersion else { throw Problem(.unsupportedVersion) }
        let groups = Set(self.chat.directory.userGroups.filter { $0.members.contains(actor.user) }.map(\.id))
        var mentions: [UInt64] = []
        var last = seq - 1
        for _ in 0..<Self.mentionPagesMax {
            let query = GetHistoryPage(
                channel, viewer: actor, .after(last), hidesReplies: true, limit: Self.mentionPageLength)
            let messages = try await self.answer(query).messages
            mentions += messages.filter { $0.author != actor.user && $0.content.names(actor.user, orOneOf: groups) }
                .map(\.id.seq)
            guard messages.count == Self.mentionPageLength, let end = messages.last else { break }
            last = end.id.seq
        }
        let newest = Array(mentions.suffix(MarkChannelUnread.mentionsMax))
        return try await self.performRepeatedly(MarkChannelUnread(channel, from: seq, mentions: newest, by: actor))
    }
}

extension MessageContent {
    /// By name, through a group or with `@here`. The machine counts `@channel` by itself.
    fileprivate func names(_ user: UserID, orOneOf groups: Set<UserGroupID>) -> Bool {
        if case .here(let online) = self.broadcast, online.contains(user) { return true }
        return self.mentions.contains { $0.user == user || $0.group.map(groups.contains) == true }
    }
}
