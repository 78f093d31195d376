import ClusterModel

/// What the directory knows about who decides over an account. Since data version 5.
package struct ManagedAccount: Hashable, Sendable {
    /// Who keeps the account deactivated, apart from a provider, whose linked identity records that.
    package enum Deactivator: UInt16, Hashable, Sendable, ByteCoded {
        /// Nobody, or somebody before data version 5.
        case unrecorded = 0
        /// Only an administrator undoes this.
        case administrator = 1
        case scim = 2

        package static var wireName: StaticStringName { "Deactivator" }
    }

    /// nil while the origin of the role is unknown, as after an upgrade or an import.
    package var roles: RoleGrants?
    /// At most one for each linked identity.
    package var notes: [ProviderNote] = []
    package var deactivator = Deactivator.unrecorded
    /// The last administrator has lost their group, and gets this role as soon as there is another administrator.
    package var dueRole: Role?
    /// SCIM created the account, and a group may yet make it a guest. It joins the default channels at its first sign-in.
    package var awaitsDefaultChannels = false

    package init() {}
}

/// What a sign-in has shown about a linked identity, for SCIM to find its account.
package struct ProviderNote: Hashable, Sendable {
    package let provider: String
    /// Stands for the provider and the username claim as it was sent. Roost's own username proves nothing.
    package var username: Digest?
    /// The identity's SCIM user, if that has another account than this one.
    package var scimUser: SCIMID?

    package init(provider: String, username: Digest? = nil, scimUser: SCIMID? = nil) {
        self.provider = provider
        self.username = username
        self.scimUser = scimUser
    }
}

extension ManagedAccount: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.roles)
        writer.write(self.notes)
        writer.write(self.deactivator)
        writer.write(self.dueRole)
        writer.write(self.awaitsDefaultChannels)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.roles = try reader.readOptional()
        self.notes = try reader.readArray(bytesEach: 3)
        self.deactivator = try reader.read()
        self.dueRole = try reader.readOptional()
        self.awaitsDefaultChannels = try reader.read()
    }
}

extension ProviderNote: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.provider)
        writer.write(self.username)
        writer.write(self.scimUser)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(
            provider: try reader.read(String.self, max: IdentityKey.providerBytesMax),
            username: try reader.readOptional(), scimUser: try reader.readOptional())
    }
}
