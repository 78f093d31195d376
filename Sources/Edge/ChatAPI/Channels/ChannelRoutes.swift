import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel
import HTTPTypes
import Hummingbird
import Identity
import JSON
import RouteKit
import UseCases

/// Channels: creating, finding, reading.
struct ChannelRoutes: Sendable {
    let actions: ChatActions

    var routes: [RestRoute] {
        [
            RestRoute(.post, "/v1/channels", .bearer(.manage), keying: .byCommand, doc: .createChannel) {
                try await self.createChannel($0)
            },
            RestRoute(.get, "/v1/channels", .bearer(.read), doc: .listChannels) { try await self.listChannels($0) },
            RestRoute(.get, "/v1/channels/:id", .bearer(.read), doc: .getChannel) { call in
                let view = try await self.actions.channel(
                    try call.pathID(), viewer: try call.actor.browsing, call.consistency)
                return .json { $0.channel(view) }
            },
            RestRoute(.get, "/v1/channels/:id/permissions", .bearer(.read), doc: .getChannelPermissions) {
                try await self.channelPermissions($0)
            },
        ]
    }

    // MARK: Creating

    private func createChannel(_ call: RestCall) async throws -> RestAnswer {
        let actor = try call.actor
        try actor.requireNotGuest()
        let request = try CreateChannelRequest(try await call.object())
        let key = try call.idempotencyKey().map {
            IdempotencyKey(user: actor.user, key: $0, fingerprint: request.fingerprint)
        }
        var channel = try await self.actions.createChannel(
            name: request.name, type: request.type, topic: request.topic, rights: request.rights, by: actor, key,
            call.context.logger)
        // A repeated request finds the channel as others have changed it since.
        if !call.mayRead {
            (channel.name, channel.topic, channel.memberCount, channel.seq) = (request.name, request.topic, 1, 1)
        }
        return .json(.created) { $0.channel(channel, rights: request.rights.initial) }
    }

    // MARK: Finding

    /// Lets a client hide what the user may not do. The channel's shard still decides each change.
    private func channelPermissions(_ call: RestCall) async throws -> RestAnswer {
        let actor = try call.actor
        let view = try await self.actions.channel(try call.pathID(), viewer: actor, call.consistency)
        let access = view.access(of: actor)
        return .json { writer in
            writer.beginObject()
            for (name, action) in ChannelAccess.reported {
                writer.key(name)
                writer.value(access.allows(action))
            }
            writer.endObject()
        }
    }

    /// The public directory in the order of names, by prefix; archived channels only when asked for.
    private func listChannels(_ call: RestCall) async throws -> RestAnswer {
        let actor = try call.actor
        guard actor.mayBrowseChannels else { throw Problem(.forbidden) }
        let limit = try call.limit()
        let prefix = FoldedName.channel(call.query["query"] ?? "")
        guard prefix.utf8.count <= 512 else {
            throw Problem([FieldError(field: "query", .tooLong(max: 512, .bytes))])
        }
        let page = ListPage(
            name: "channels \(prefix)", reader: actor.user, cursors: SignedCursors(try self.actions.secrets()))
        let after = try page.position(call.query["cursor"]) { $0 } ?? ""
        let showsArchived = try call.flag("archived")
        let (views, last) = try await self.actions.publicChannels(
            prefix: prefix, after: after, limit: limit, viewer: actor, call.consistency)
        return .json { writer in
            let shown = views.available.filter { showsArchived || $0.channel.archivedAt == nil }
            page.write(shown, next: last, lacks: .channels(views.unavailable), to: &writer) { $0.channel($1) }
        }
    }
}
