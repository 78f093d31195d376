import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel

extension ChatActions {
    /// A page of the public channels, archived ones too, in the order of their names.
    ///
    /// - Returns: also the name after which the next page starts, if there may be one.
    package func publicChannels(
        prefix: String = "", after: String = "", limit: UInt32, viewer: Principal,
        _ consistency: Consistency = .linearizable
    ) async throws -> (channels: Partial<[ChannelView]>, next: String?) {
        guard viewer.mayBrowseChannels else { throw Problem(.forbidden) }
        let listed = try await self.answer(ListPublicChannels(prefix: prefix, after: after, limit: limit), consistency)
        let views = try await self.availableChannels(listed.map(\.id), viewer: viewer.browsing, consistency)
        // The directory lists a channel for a moment after it has become private.
        return (
            Partial(views.available.filter { $0.channel.type == .public }, unavailable: views.unavailable),
            listed.count == Int(limit) ? listed.last?.name : nil
        )
    }

    /// nil unless the viewer is in the channel or could join it.
    package func visible(_ channel: ChannelID, to viewer: Principal) async throws -> ChannelView? {
        try await self.channels([channel], viewer: viewer.browsing, .linearizable).first
    }

    /// A channel that the person can see and that is not archived.
    package func usableChannel(_ id: ChannelID, by person: Principal) async throws -> ChannelRecord {
        let channel = try await self.channel(id, viewer: person).channel
        try channel.requireNotArchived()
        return channel
    }
}

extension ChannelRecord {
    /// For what is not a command of the channel's shard, which refuses those itself.
    package func requireNotArchived() throws(Problem) {
        guard self.archivedAt == nil else { throw Problem(.channelArchived) }
    }
}

extension Partial {
    /// For a front end whose response cannot mark what is missing.
    package func requireComplete() throws(ServiceError) {
        guard self.unavailable.isEmpty else { throw .unavailable(retryAfterSeconds: 1) }
    }
}
