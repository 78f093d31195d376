import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel
import HTTPTypes
import Identity
import Markdown
import RouteKit
import UseCases

/// Finding people by name.
struct UserSearchRoutes: Sendable {
    let actions: ChatActions

    var routes: [RestRoute] {
        [
            RestRoute(.get, "/v1/users", .bearer(.read), doc: .findUsers) { call in
                if let ids = call.query["ids"] { return try await self.namedUsers(ids, call) }
                return try await self.findUsers(call, parameter: "query")
            },
            RestRoute(.get, "/v1/search/users", .bearer(.read), doc: .searchUsers) {
                try await self.findUsers($0, parameter: "q")
            },
        ]
    }

    /// People in the order of their user names, by the beginning of the user name or of a word of the display name.
    private func findUsers(_ call: RestCall, parameter: String) async throws -> RestAnswer {
        let actor = try call.actor
        let prefix = NameText.composed(call.query[parameter] ?? "")
        guard prefix.utf8.count <= FormLimits.displayNameBytesMax else {
            throw Problem([FieldError(field: parameter, .tooLong(max: 512, .bytes))])
        }
        let showsDeactivated = try call.flag("deactivated")
        let limit = try call.limit()
        let page = ListPage(
            name: "users \(showsDeactivated) \(prefix)", reader: actor.user,
            cursors: SignedCursors(try self.actions.secrets()))
        let after = try page.position(call.query["cursor"]) { $0 } ?? ""
        let (found, next) = try await self.actions.accounts(
            prefix: prefix, after: after, limit: limit, includesDeactivated: showsDeactivated, viewer: actor,
            call.consistency)
        let people = try await self.actions.people(of: found, call.consistency)
        return .json { writer in
            page.write(people, next: next, to: &writer) {
                $0.user(
                    $1.user, $1.profile, bot: self.actions.bot($1.user.id),
                    hasSecondFactor: self.actions.hasSecondFactor($1.user.id),
                    hasNamesake: self.actions.hasNamesake($1.user.id, viewer: actor),
                    view: UserView(of: $1.user.id, by: actor))
            }
        }
    }
}
