import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel
import HTTPTypes
import RouteKit
import UseCases

/// Channels of a few people, and of them only.
struct DirectRoutes: Sendable {
    let actions: ChatActions

    var routes: [RestRoute] {
        [RestRoute(.post, "/v1/dms", .bearer(.write), doc: .openDirect) { try await self.openDirect($0) }]
    }

    private func openDirect(_ call: RestCall) async throws -> RestAnswer {
        let actor = try call.actor
        try actor.requireNotGuest()
        let request = try OpenDirectRequest(try await call.object())
        var (channel, isNew) = try await self.actions.openDirect(with: request.users, by: actor)
        let isMadeHere = isNew || (call.isRepetition && self.isRecent(channel, by: actor))
        if !call.mayRead { (channel.topic, channel.seq) = ("", 0) }
        return .json(isMadeHere ? .created : .ok) { $0.channel(channel) }
    }

    /// What a request made of which nobody heard: it is repeated within minutes.
    private func isRecent(_ channel: ChannelRecord, by actor: Principal) -> Bool {
        channel.createdBy == actor.user && channel.createdAt > self.actions.now().advanced(byMilliseconds: -600_000)
    }
}
