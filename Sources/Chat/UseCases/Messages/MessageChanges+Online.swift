import ChatMachine
import ChatModel
import ChatService
import ClusterModel

extension MessageChanges {
    /// Presence may take two seconds for each page while a shard has no leader, and the post must not wait for all of them.
    private static let onlineTimeout = Duration.seconds(4)

    /// The members whom `@here` mentions: those who are online, up to `MessageContent.onlineMax`.
    func online(in channel: ChannelID, by actor: Principal) async throws(ServiceError) -> [UserID] {
        // The shard drops a guest's `@here`.
        guard actor.role > .guest else { return [] }
        let deadline = self.chat.runtime.uptime + Self.onlineTimeout
        var found: [UserID] = []
        var last: UserID?
        repeat {
            let query = ListMembers(channel, viewer: actor, after: last, limit: UInt32(ShardMachine.pageMax))
            let members: [UserID]
            do throws(ServiceError) {
                members = try await self.chat.answer(query).map(\.user)
            } catch .refused {
                // The post itself is refused for the same reason, and says so.
                return []
            } catch  where last != nil {
                // As after the timeout, those who were found so far are mentioned.
                break
            }
            found += await self.chat.presence.states(of: members).filter { $0.status == .online }.map(\.user)
            last = members.count == ShardMachine.pageMax ? members.last : nil
        } while last != nil && found.count < MessageContent.onlineMax && self.chat.runtime.uptime < deadline
        return Array(found.prefix(MessageContent.onlineMax))
    }
}
