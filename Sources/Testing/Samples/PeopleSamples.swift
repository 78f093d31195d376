import ChatMachine
import ChatModel
import ClusterModel

// Profile details, user groups and the sidebar layout. All bytes of an id are alike, so the golden table can be read.

extension ValueGenerator {
    mutating func userGroupPatch() -> UserGroupPatch {
        UserGroupPatch(
            handle: self.text(), name: self.optional(self.text()), added: [self.id(), self.id()], removed: [self.id()])
    }

    mutating func sidebarPatch() -> SidebarPatch {
        SidebarPatch(
            sort: .name, sections: [.init(id: "a", name: .set(self.text()), position: UInt32(self.number(9)))],
            entries: [.init(channel: self.id(), section: .set("a"), closedThrough: .set(self.time()))])
    }

    static var peopleSamples: [Sample] {
        func id<ID: PrefixedID>(_ byte: UInt64) -> ID {
            ID(high: byte &* 0x0101_0101_0101_0101, low: byte &* 0x0101_0101_0101_0101)
        }
        let (channel, user, group): (ChannelID, UserID, UserGroupID) = (id(1), id(2), id(4))
        let actor = Principal(user: user, role: .member, session: id(3))
        let patch = UserGroupPatch(handle: "a", name: "b", added: [user])
        let record = UserGroup(id: group, handle: "a", name: "b", members: [user])
        var layout = SidebarLayout()
        layout.sections = [.init(id: "a", name: "b", position: 1)]
        layout.entries = [.init(channel: channel, section: "a", closedThrough: Timestamp(milliseconds: 5))]
        let sidebarPatch = SidebarPatch(
            sort: .name, sections: [.init(id: "a", name: .set("b"), position: 1)],
            entries: [.init(channel: channel, section: .set("a"), closedThrough: .clear)])
        return [
            Sample(
                "updateProfileDetails",
                UpdateProfileDetails(
                    UpdateProfile(user, ProfilePatch(), by: actor), ProfileDetailsPatch(title: "a", timeZone: .set("b"))
                )),
            Sample("details", ProfileExtra(statusText: "", statusUntil: nil, avatar: nil, title: "a", timeZone: "b")),
            Sample("createUserGroup", CreateUserGroup(group, patch, by: actor)),
            Sample("changeUserGroup", ChangeUserGroup(group, patch, by: actor)),
            Sample("deleteUserGroup", DeleteUserGroup(group, by: actor)),
            Sample("any", record),
            Sample("userGroupChanged", ShardEffect.userGroupChanged(group, members: [user])),
            Sample("userGroups", ListUserGroups(after: nil, limit: 1, viewer: actor)),
            Sample("namedUserGroups", FindUserGroups(ids: [group], handles: ["a"], viewer: actor)),
            Sample("userGroupMembers", ListUserGroupMembers(group, viewer: actor)),
            Sample("userGroups", QueryAnswer.userGroups([record.summary(isMember: true)])),
            Sample("changeSidebarLayout", ChangeSidebarLayout(user, sidebarPatch)),
            Sample("sidebarLayout", GetSidebarLayout(user)),
            Sample("sidebarLayout", QueryAnswer.sidebarLayout(layout)),
            Sample("sidebarUpdated", UserNotice.sidebarUpdated(version: 7)),
        ]
    }
}
