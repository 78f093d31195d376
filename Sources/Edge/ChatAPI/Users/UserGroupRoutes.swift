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
                let group = try await self.userGroup(try call.pathID(), call)
                return .json { $0.userGroup(group) }
            },
            RestRoute(.patch, "/v1/groups/:id", .moderator(.account), doc: .changeGroup) { call in
                let id: UserGroupID = try call.pathID()
                let patch = try UserGroupPatch(changing: try await call.object())
                try await self.actions.performRepeatedly(
                    ChangeUserGroup(id, patch, by: try call.actor), onInvalid: Self.unfitMembers("add_user_ids"))
                let group = try await self.userGroup(id, call)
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

    /// Before the upgrade is finalized there are no groups, and older nodes do not know the queries.
    private var hasUserGroups: Bool { self.actions.chat.directory.registry.activeVersion >= .fourth }

    private static func unfitMembers(_ field: String) -> FieldError {
        FieldError(field: field, .invalidReference("must list only active users who are not guests"))
    }

    private func userGroup(_ id: UserGroupID, _ call: RestCall) async throws -> UserGroupSummary {
        let query = FindUserGroups(ids: [id], viewer: try call.actor)
        guard self.hasUserGroups, let group = try await self.actions.answer(query, call.consistency).first else {
            throw Problem(.notFound)
        }
        return group
    }

    private func createGroup(_ call: RestCall) async throws -> RestAnswer {
        let actor = try call.actor
        let patch = try UserGroupPatch(creating: try await call.object())
        // The first attempt with this idempotency key may have succeeded.
        if call.isRepetition, self.hasUserGroups, let handle = patch.handle,
            let group = try await self.actions.answer(FindUserGroups(handles: [handle], viewer: actor)).first
        {
            return .json(.created) { $0.userGroup(group) }
        }
        var generator = SystemRandomNumberGenerator()
        let id = UserGroupID(now: self.actions.now(), using: &generator)
        try await self.actions.performRepeatedly(
            CreateUserGroup(id, patch, by: actor), onInvalid: Self.unfitMembers("user_ids"))
        let group = try await self.userGroup(id, call)
        return .json(.created) { $0.userGroup(group) }
    }

    private func listGroups(_ call: RestCall) async throws -> RestAnswer {
        let actor = try call.actor
        let limit = Int(try call.limit())
        let page = ListPage(name: "groups", reader: actor.user, cursors: SignedCursors(try self.actions.secrets()))
        let after = try page.position(call.query["cursor"]) { UserGroupID($0) }
        let query = ListUserGroups(after: after, limit: UInt32(limit + 1), viewer: actor)
        let groups = self.hasUserGroups ? try await self.actions.answer(query, call.consistency) : []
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
        guard self.hasUserGroups else { throw Problem(.notFound) }
        let members = try await self.actions.answer(ListUserGroupMembers(id, viewer: actor), call.consistency)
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
