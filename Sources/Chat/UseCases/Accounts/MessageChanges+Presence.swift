import ChatModel
import ChatService
import ClusterModel

extension MessageChanges {
    /// Members who are here now, as `actor` may see them. Nobody where that can not be found out: a message is posted
    /// without a call rather than not at all.
    package func present(in channel: ChannelID, by actor: Principal) async -> [UserID] {
        do throws(ServiceError) {
            return try await self.online(in: channel, by: actor)
        } catch {
            return []
        }
    }
}
