import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel

// Read markers of direct conversations, between people who both share them. The settings are read at each use, so turning
// it off counts at once, and reading costs nothing more for everybody else.

extension ChatActions {
    /// The markers of the other members.
    package func seen(in channel: ChannelID, viewer: Principal) async throws -> [MemberRecord] {
        try await self.membersSharingSeen(in: channel, viewer: viewer).filter { $0.user != viewer.user }
    }

    /// Sends the actor's marker to the sockets of those who may see it.
    package func announceSeen(in channel: ChannelID, by actor: Principal) async throws {
        let members = try await self.membersSharingSeen(in: channel, viewer: actor)
        guard let own = members.first(where: { $0.user == actor.user }) else { return }
        for member in members where member.user != actor.user {
            try await self.performRepeatedly(TellUser(member.user, .seen(channel, by: own.user, through: own.readSeq)))
        }
    }

    /// Empty unless the viewer is one of them.
    private func membersSharingSeen(in channel: ChannelID, viewer: Principal) async throws -> [MemberRecord] {
        let record = try await self.channel(channel, viewer: viewer).channel
        guard record.type.isDirectOrGroup else {
            throw Problem(.forbidden, detail: "Only direct conversations show who has seen a message.")
        }
        guard try await self.sharesSeen(viewer.user) else { return [] }
        let query = ListMembers(channel, viewer: viewer, after: nil, limit: UInt32(clamping: record.memberCount))
        var sharing: [MemberRecord] = []
        for member in try await self.answer(query) where self.chat.directory.accounts[member.user]?.deactivatedAt == nil
        {
            if member.user != viewer.user, try await !self.sharesSeen(member.user) { continue }
            sharing.append(member)
        }
        return sharing
    }

    private func sharesSeen(_ user: UserID) async throws -> Bool {
        try await self.answer(GetSettings(user)).preferences.sharesSeen
    }
}
