import ClusterModel

/// A person at a provider.
package struct IdentityKey: Hashable, Sendable {
    package static let providerBytesMax = 32
    package static let subjectBytesMax = 512

    /// The provider's name in `--providers`.
    package let provider: String
    /// The id claim.
    package let subject: [UInt8]

    package init(provider: String, subject: [UInt8]) {
        self.provider = provider
        self.subject = subject
    }

    package var isWellFormed: Bool {
        (1...Self.providerBytesMax).contains(self.provider.utf8.count)
            && (1...Self.subjectBytesMax).contains(self.subject.count)
    }
}

/// An identity that signs in to an account. An account has at most one for each provider.
package struct LinkedIdentity: Hashable, Sendable {
    package static let countMax = 32

    package let key: IdentityKey
    package let linkedAt: Timestamp
    /// Whether this provider caused the account's present deactivation, and may therefore undo it.
    package var hasDeactivated = false

    package init(_ key: IdentityKey, linkedAt: Timestamp) {
        self.key = key
        self.linkedAt = linkedAt
    }
}

package struct AccountIdentities: Hashable, Sendable {
    package let user: UserID
    package let identities: [LinkedIdentity]

    package init(_ user: UserID, _ identities: [LinkedIdentity]) {
        self.user = user
        self.identities = identities
    }
}

/// Who changes an account in place of an administrator.
package enum AccountManager: Hashable, Sendable {
    case provider(String)
    case scim
}

/// A session that was started through OIDC or SAML.
package struct ProviderSession: Hashable, Sendable {
    package static let handlesMax = 3

    package let session: SessionID
    /// What can end it: digests of the provider's name alone, with its `sub`, and with its `sid`.
    package let handles: [Digest]

    package init(_ session: SessionID, handles: [Digest]) {
        self.session = session
        self.handles = handles
    }
}

/// A visit to a provider that has succeeded. It is remembered until it expires, so that it cannot be replayed.
package struct AcceptedFlow: Hashable, Sendable {
    package let id: Digest
    /// A random number in the only ticket that is valid for it.
    package let ticket: UInt64
    package let expiresAt: Timestamp
    /// Set when the ticket is redeemed.
    package var session: SessionID?

    package init(_ id: Digest, ticket: UInt64, expiresAt: Timestamp) {
        self.id = id
        self.ticket = ticket
        self.expiresAt = expiresAt
    }
}

/// What a user's shard keeps of sign-ins through OIDC and SAML.
package struct SignOnState: Hashable, Sendable {
    package static let flowsMax = 50

    package var flows: [AcceptedFlow] = []
    /// Flows that expire at or before this time are refused, because they may have been forgotten.
    package var flowsForgottenThrough = Timestamp.zero
    /// Ended sessions stay until the next sign-in.
    package var sessions: [ProviderSession] = []

    package init() {}
}

extension SessionID {
    private static let providerTokenMark: UInt64 = 0xFFFF_FFFF

    /// For a provider's access token, which has no session record. The mark is a time that no other id has.
    ///
    /// - Parameter digest: at least 12 bytes.
    package init(providerToken digest: some Collection<UInt8>) {
        self.init(
            high: digest.prefix(4).reduce(Self.providerTokenMark) { $0 << 8 | UInt64($1) },
            low: digest.dropFirst(4).prefix(8).reduce(0) { $0 << 8 | UInt64($1) })
    }

    package var isOfProviderToken: Bool { self.high >> 32 == Self.providerTokenMark }
}
