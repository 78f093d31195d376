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

/// User groups, such as @design.
struct UserGroupRoutes: Sendable {
    let actions: ChatActions

    var routes: [RestRoute] {
        [
            RestRoute(.get, "/v1/groups", .bearer(.read), doc: .listGroups) { try await self.listGroups($0) },
            RestRoute(.post, "/v1/groups", .moderator(.account), doc: .createGroup) { try await self.createGroup($0) },
            RestRoute(.get, "/v1/groups/:id", .bearer(.read), doc: .getGroup) { call in
                let group = try await self.actions.userGroup(
                    try call.pathID(), viewer: try call.actor, call.consistency)
                return .json { $0.userGroup(group) }
            },
            RestRoute(.patch, "/v1/groups/:id", .moderator(.account), doc: .changeGroup) { call in
                let id: UserGroupID = try call.pathID()
                let patch = try UserGroupPatch(changing: try await call.object())
                let group = try await self.actions.changeUserGroup(id, patch, by: try call.actor)
                return .json { $0.userGroup(group) }
            },
            RestRoute(.delete, "/v1/groups/:id", .moderator(.account), doc: .deleteGroup) { call in
                try await self.actions.performRepeatedly(DeleteUserGroup(try call.pathID(), by: try call.actor))
                return .noContent
            },
            RestRoute(.get, "/v1/groups/:id/members", .bearer(.read), doc: .listGroupMembers) {
                try await self.listGroupMembers($0)
            },
        ]
    }

    private func createGroup(_ call: RestCall) async throws -> RestAnswer {
        let actor = try call.actor
        let patch = try UserGroupPatch(creating: try await call.object())
        let group = try await self.actions.createUserGroup(patch, by: actor, isRetry: call.isRepetition)
        return .json(.created) { $0.userGroup(group) }
    }

    private func listGroups(_ call: RestCall) async throws -> RestAnswer {
        let actor = try call.actor
        let limit = Int(try call.limit())
        let page = ListPage(name: "groups", reader: actor.user, cursors: SignedCursors(try self.actions.secrets()))
        let after = try page.position(call.query["cursor"]) { UserGroupID($0) }
        let groups = try await self.actions.userGroups(
            after: after, limit: UInt32(limit + 1), viewer: actor, call.consistency)
        let next = groups.count > limit ? groups[limit - 1].id.description : nil
        return .json { writer in
            page.write(Array(groups.prefix(limit)), next: next, to: &writer) { $0.userGroup($1) }
        }
    }

    private func listGroupMembers(_ call: RestCall) async throws -> RestAnswer {
        let actor = try call.actor
        let id: UserGroupID = try call.pathID()
        let limit = Int(try call.limit())
        let page = ListPage(
            name: "members of \(id)", reader: actor.user, cursors: SignedCursors(try self.actions.secrets()))
        let after = try page.position(call.query["cursor"]) { UserID($0) }
        let members = try await self.actions.members(of: id, viewer: actor, call.consistency)
        let rest = members.drop { user in after.map { user <= $0 } ?? false }
        let next = rest.count > limit ? rest.prefix(limit).last?.description : nil
        return .json { writer in
            page.write(Array(rest.prefix(limit)), next: next, to: &writer) { writer, user in
                writer.beginObject()
                writer.field("user_id", user)
                writer.endObject()
            }
        }
    }
}
