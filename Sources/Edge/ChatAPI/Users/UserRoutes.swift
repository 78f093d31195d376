import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel
import HTTPTypes
import Hummingbird
import Identity
import RouteKit
import UseCases

/// Profiles, and the caller's own sidebar.
struct UserRoutes: Sendable {
    let actions: ChatActions

    var routes: [RestRoute] {
        [
            RestRoute(.get, "/v1/users/me", .bearer(.read), traits: .worksWithoutSecondFactor, doc: .getOwnUser) {
                call in
                try await self.profile(try call.actor.user, call)
            },
            RestRoute(.get, "/v1/users/me/channels", .bearer(.read), doc: .listOwnChannels) {
                try await self.ownChannels($0)
            },
            RestRoute(.get, "/v1/users/:id", .bearer(.read), doc: .getUser) { call in
                try await self.profile(try call.pathID(), call)
            },
        ]
    }

    private func profile(_ id: UserID, _ call: RestCall) async throws -> RestAnswer {
        let viewer = try call.actor
        let view = UserView(of: id, by: viewer)
        let (user, profile) = try await self.actions.profile(of: id, viewer: viewer, call.consistency)
        let factors =
            view == .full ? try await self.actions.chat.secondFactors(of: id, consistency: call.consistency) : nil
        return .json {
            $0.user(
                user, profile, bot: self.actions.bot(id), hasSecondFactor: factors?.isEnrolled,
                hasNamesake: self.actions.hasNamesake(id, viewer: viewer), view: view)
        }
    }

    private func ownChannels(_ call: RestCall) async throws -> RestAnswer {
        let actor = try call.actor
        let page = ListPage(
            name: "own channels", reader: actor.user, cursors: SignedCursors(try self.actions.secrets()))
        let limit = Int(try call.limit())
        let after = try page.position(call.query["cursor"]) { ChannelID($0) }
        let (ids, settings) = try await self.actions.answer(GetSidebar(actor.user), call.consistency)
        let muted = Set(settings.overrides.lazy.filter(\.muted).map(\.channel))
        let rest = ids.sorted().drop { id in after.map { id <= $0 } ?? false }
        let states = try await self.actions.availableChannels(
            Array(rest.prefix(limit)), viewer: actor, call.consistency, forSidebar: true)
        let last = rest.count > limit ? rest.prefix(limit).last?.description : nil
        return .json { writer in
            page.write(
                states.available.filter { $0.member != nil }, next: last, lacks: .channels(states.unavailable),
                to: &writer
            ) {
                $0.sidebarChannel($1, isMuted: muted.contains($1.channel.id))
            }
        }
    }
}
