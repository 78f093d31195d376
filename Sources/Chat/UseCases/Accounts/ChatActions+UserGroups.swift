import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel

// Before data version 4 there are no groups, and older nodes do not know the queries. A guest sees none.

extension ChatActions {
    package func userGroup(
        _ id: UserGroupID, viewer: Principal, _ consistency: Consistency = .linearizable
    ) async throws -> UserGroupSummary {
        guard self.hasFourthVersion,
            let group = try await self.answer(FindUserGroups(ids: [id], viewer: viewer), consistency).first
        else { throw Problem(.notFound) }
        return group
    }

    package func userGroups(
        after: UserGroupID?, limit: UInt32, viewer: Principal, _ consistency: Consistency
    ) async throws -> [UserGroupSummary] {
        guard self.hasFourthVersion else { return [] }
        return try await self.answer(ListUserGroups(after: after, limit: limit, viewer: viewer), consistency)
    }

    /// All groups with their members, from this node's copy of the directory.
    package func userGroups(viewer: Principal) -> [UserGroup] {
        viewer.role > .guest ? self.chat.directory.userGroups : []
    }

    package func members(of group: UserGroupID, viewer: Principal, _ consistency: Consistency) async throws -> [UserID]
    {
        guard self.hasFourthVersion else { throw Problem(.notFound) }
        return try await self.answer(ListUserGroupMembers(group, viewer: viewer), consistency)
    }

    /// - Parameter isRetry: an earlier request may have created the group.
    package func createUserGroup(_ patch: UserGroupPatch, by actor: Principal, isRetry: Bool) async throws
        -> UserGroupSummary
    {
        func earlier() async throws -> UserGroupSummary? {
            guard isRetry, self.hasFourthVersion, let handle = patch.handle else { return nil }
            return try await self.answer(FindUserGroups(handles: [handle], viewer: actor)).first
        }
        if let group = try await earlier() { return group }
        let id: UserGroupID = self.newID()
        do {
            try await self.performRepeatedly(
                CreateUserGroup(id, patch, by: actor), onInvalid: Self.unfitMembers("user_ids"))
        } catch let problem as Problem where problem.code == .nameTaken {
            // The earlier request may have arrived just now.
            guard let group = try await earlier() else { throw problem }
            return group
        }
        return try await self.userGroup(id, viewer: actor)
    }

    package func changeUserGroup(_ id: UserGroupID, _ patch: UserGroupPatch, by actor: Principal) async throws
        -> UserGroupSummary
    {
        try await self.performRepeatedly(
            ChangeUserGroup(id, patch, by: actor), onInvalid: Self.unfitMembers("add_user_ids"))
        return try await self.userGroup(id, viewer: actor)
    }

    private static func unfitMembers(_ field: String) -> FieldError {
        FieldError(field: field, .invalidReference("must list only active users who are not guests"))
    }
}
