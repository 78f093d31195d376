import ClusterModel

/// The token with which an identity provider calls the SCIM API. Since data version 4.
package struct SCIMToken: Hashable, Sendable {
    /// The token's SHA-256.
    package let digest: Digest
    /// The sign-in provider of the provisioned users.
    package let provider: String?
    /// The token ends when this user stops being an administrator.
    package let createdBy: UserID
    package let createdAt: Timestamp

    package init(digest: Digest, provider: String?, createdBy: UserID, createdAt: Timestamp) {
        self.digest = digest
        self.provider = provider
        self.createdBy = createdBy
        self.createdAt = createdAt
    }
}

/// The id of a provisioned user's account, or of a provisioned group's mention group.
package struct SCIMID: PrefixedID {
    package static let prefix = "scim_"
    package let high: UInt64
    package let low: UInt64
    package init(high: UInt64, low: UInt64) {
        self.high = high
        self.low = low
    }

    package init(_ id: some PrefixedID) { self.init(high: id.high, low: id.low) }

    package var user: UserID { UserID(high: self.high, low: self.low) }
    package var group: UserGroupID { UserGroupID(high: self.high, low: self.low) }
}

/// A user or a group as the identity provider sent it, without a group's members. Since data version 4.
package struct SCIMResource: Hashable, Sendable {
    package enum Kind: UInt16, Hashable, Sendable, CaseIterable, ByteCoded {
        case user = 1
        case group = 2

        package static var wireName: StaticStringName { "SCIMResourceKind" }
        package var countMax: Int { self == .user ? 250_000 : 10_000 }
    }

    package static let nameBytesMax = 512
    package static let attributesBytesMax = 16 << 10
    /// Of one command, in each direction.
    package static let memberChangesMax = 5_000

    package let id: SCIMID
    /// 0 until it is stored. Each change adds one.
    package var version: UInt64 = 0
    /// A user's `userName` or a group's `displayName`.
    package var name = ""
    /// `name` in lower case. Unique within a kind.
    package var key = ""
    /// Unique within a kind.
    package var externalID: String?
    /// The username to reserve, or the handle that the mention group gets if it is free.
    package var handle = ""
    /// The display name in Roost.
    package var title = ""
    /// A JSON object, which the state machine does not read.
    package var attributes: [UInt8] = []
    /// Whether the account existed before it was provisioned.
    package var isAdopted = false
    package let createdAt: Timestamp
    package var modifiedAt: Timestamp

    package init(id: SCIMID, createdAt: Timestamp) {
        self.id = id
        self.createdAt = createdAt
        self.modifiedAt = createdAt
    }

    package var isWellFormed: Bool {
        self.version > 0 && [self.name, self.key, self.externalID ?? "-"].allSatisfy { $0.fits(1...Self.nameBytesMax) }
            && self.handle.fits(1...FormLimits.tokenBytesMax) && self.title.fits(1...FormLimits.displayNameBytesMax)
            && self.attributes.count <= Self.attributesBytesMax
    }
}

/// The role that the members of a provisioned group get.
package struct SCIMGroupRole: Hashable, Sendable {
    package static let countMax = 1_000

    /// The group's `SCIMResource.key`.
    package let key: String
    package let role: Role

    package init(key: String, role: Role) {
        self.key = key
        self.role = role
    }
}

/// A page of provisioned users or groups.
package struct SCIMPage: Hashable, Sendable {
    package struct Entry: Hashable, Sendable {
        package let resource: SCIMResource
        package let isDeactivated: Bool
        /// A user's groups, or a group's members. Sorted by id.
        package let links: [Link]

        package init(resource: SCIMResource, isDeactivated: Bool, links: [Link]) {
            self.resource = resource
            self.isDeactivated = isDeactivated
            self.links = links
        }
    }

    package struct Link: Hashable, Sendable {
        package let id: SCIMID
        /// Empty for a member.
        package let name: String

        package init(id: SCIMID, name: String) {
            self.id = id
            self.name = name
        }
    }

    package static let entriesMax = 200

    /// The matches on all pages.
    package let total: UInt32
    package let entries: [Entry]

    package init(total: UInt32, entries: [Entry]) {
        self.total = total
        self.entries = entries
    }
}
