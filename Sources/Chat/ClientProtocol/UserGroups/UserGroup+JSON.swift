import ChatModel
import ClusterModel
import JSON

extension JSONWriter {
    package mutating func userGroup(_ group: UserGroupSummary) {
        self.beginObject()
        self.field("id", group.id)
        self.field("handle", group.handle)
        self.field("name", group.name)
        self.field("member_count", group.memberCount)
        self.field("is_member", group.isMember)
        self.endObject()
    }
}

extension ServerFrame {
    package static func groupUpdated(_ group: UserGroupSummary) -> [UInt8] {
        JSONWriter.object { writer in
            writer.field("type", "group.updated")
            writer.key("group")
            writer.userGroup(group)
        }
    }

    package static func groupRemoved(_ group: UserGroupID) -> [UInt8] {
        JSONWriter.object { writer in
            writer.field("type", "group.removed")
            writer.field("group_id", group)
        }
    }
}

extension UserGroupPatch {
    /// Reads `{handle, name?, user_ids?}`.
    package init(creating object: JSONObject) throws(Problem) {
        var fields = FieldReader(object)
        let handle = fields.string("handle", .username)
        self.init(
            handle: Self.folded(handle, &fields), name: fields.optionalString("name", .displayName),
            added: Self.users("user_ids", &fields))
        if let problem = fields.problem { throw problem }
    }

    /// Reads `{handle?, name?, add_user_ids?, remove_user_ids?}`.
    package init(changing object: JSONObject) throws(Problem) {
        var fields = FieldReader(object)
        let handle = fields.optionalString("handle", .username)
        self.init(
            handle: Self.folded(handle, &fields), name: fields.optionalString("name", .displayName),
            added: Self.users("add_user_ids", &fields), removed: Self.users("remove_user_ids", &fields))
        if let problem = fields.problem { throw problem }
    }

    private static func folded(_ handle: String?, _ fields: inout FieldReader) -> String? {
        guard let handle else { return nil }
        if let complaint = ReservedUsername.complaint(about: handle) { fields.refuse("handle", complaint) }
        return FoldedName.username(handle)
    }

    private static func users(_ field: String, _ fields: inout FieldReader) -> [UserID] {
        let texts = fields.optionalStrings(field) ?? []
        let users = texts.compactMap { UserID($0) }
        if users.count < texts.count || users.count > UserGroup.membersMax {
            fields.refuse(field, .invalidList(max: UserGroup.membersMax, "user ids"))
        }
        return users
    }
}
