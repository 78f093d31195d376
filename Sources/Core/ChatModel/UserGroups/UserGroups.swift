import ClusterModel

package struct UserGroupID: PrefixedID {
    package static let prefix = "grp_"
    package let high: UInt64
    package let low: UInt64
    package init(high: UInt64, low: UInt64) {
        self.high = high
        self.low = low
    }
}

/// A set of users that one mention notifies, such as `@design`. Since data version 4.
package struct UserGroup: Hashable, Sendable {
    package static let countMax = 1000
    package static let membersMax = 1000

    package let id: UserGroupID
    /// What follows the `@`, in lower case. Handles and usernames share one namespace.
    package var handle: String
    package var name: String
    /// Sorted. Holds no guests and no deactivated users.
    package var members: [UserID]

    package init(id: UserGroupID, handle: String, name: String, members: [UserID]) {
        self.id = id
        self.handle = handle
        self.name = name
        self.members = members
    }

    package func summary(isMember: Bool) -> UserGroupSummary {
        UserGroupSummary(
            id: self.id, handle: self.handle, name: self.name, memberCount: UInt32(self.members.count),
            isMember: isMember)
    }
}

/// A group without its member list, as one viewer sees it.
package struct UserGroupSummary: Hashable, Sendable {
    package let id: UserGroupID
    package let handle: String
    package let name: String
    package let memberCount: UInt32
    package let isMember: Bool
}

/// A change of a group. Members are added and removed by id, so concurrent changes do not undo each other.
package struct UserGroupPatch: Hashable, Sendable {
    package var handle: String?
    package var name: String?
    package var added: [UserID]
    package var removed: [UserID]

    package init(handle: String? = nil, name: String? = nil, added: [UserID] = [], removed: [UserID] = []) {
        self.handle = handle
        self.name = name
        self.added = added
        self.removed = removed
    }

    package var isWellFormed: Bool {
        (self.handle?.fits(1...FormLimits.tokenBytesMax) ?? true)
            && (self.name?.fits(1...FormLimits.displayNameBytesMax) ?? true)
            && self.added.count <= UserGroup.membersMax && self.removed.count <= UserGroup.membersMax
    }
}

extension Mention {
    /// A group's id stands in place of a user's, and its name starts with `@`, which no username does.
    package init(group: UserGroupID, handle: String) {
        self.init(user: UserID(high: group.high, low: group.low), name: "@" + handle)
    }

    /// nil for a user or a channel.
    package var group: UserGroupID? {
        self.name.utf8.first == UInt8(ascii: "@") ? UserGroupID(high: self.user.high, low: self.user.low) : nil
    }

    package var isOfUser: Bool { self.channel == nil && self.group == nil }
}

extension UserGroup: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.id)
        writer.write(self.handle)
        writer.write(self.name)
        writer.write(self.members)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(
            id: try reader.read(), handle: try reader.read(String.self, max: WireLimits.name),
            name: try reader.read(String.self, max: WireLimits.name), members: try reader.readArray(bytesEach: 16))
    }
}

extension UserGroupSummary: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.id)
        writer.write(self.handle)
        writer.write(self.name)
        writer.write(self.memberCount)
        writer.write(self.isMember)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(
            id: try reader.read(), handle: try reader.read(String.self, max: WireLimits.name),
            name: try reader.read(String.self, max: WireLimits.name), memberCount: try reader.read(),
            isMember: try reader.read())
    }
}

extension UserGroupPatch: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.handle)
        writer.write(self.name)
        writer.write(self.added)
        writer.write(self.removed)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(
            handle: try reader.readOptionalText(max: WireLimits.name),
            name: try reader.readOptionalText(max: WireLimits.name), added: try reader.readArray(bytesEach: 16),
            removed: try reader.readArray(bytesEach: 16))
    }
}
