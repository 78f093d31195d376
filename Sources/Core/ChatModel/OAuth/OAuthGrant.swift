import ClusterModel

/// A person's consent that an OAuth client acts for them, as the directory lists it. Since data version 5.
///
/// The user's shard has a session with the same id, which counts the refresh tokens and ends as other sessions do.
package struct OAuthGrant: Hashable, Sendable {
    /// Of one person.
    package static let countMax = 50
    package static let scopes: Scopes = [.read, .write]
    package static let idleMilliseconds: Int64 = 30 * 86_400_000

    package let id: SessionID
    package let user: UserID
    package let client: OAuthClientName
    /// Where the browser took the code: a host, or an app's own scheme.
    package let redirectHost: String
    package let scopes: Scopes
    package let isForMCPOnly: Bool
    /// The index of the directory's entry that listed it. A node that has applied that entry and lacks the grant knows
    /// that it has ended.
    package var listedAt: UInt64 = 0

    package init(
        id: SessionID, user: UserID, client: OAuthClientName, redirectHost: String, scopes: Scopes, isForMCPOnly: Bool
    ) {
        self.id = id
        self.user = user
        self.client = client
        self.redirectHost = redirectHost
        self.scopes = scopes
        self.isForMCPOnly = isForMCPOnly
    }

    package var isWellFormed: Bool {
        self.id.isOfGrant && self.client.isWellFormed && self.redirectHost.fits(1...OAuthClient.urlBytesMax)
            && !self.scopes.isEmpty && self.scopes.isSubset(of: Self.scopes)
    }
}

/// Which client has a grant, and what it was called when the person agreed.
package struct OAuthClientName: Hashable, Sendable {
    /// The `client_id`. That of a self-registered client is long, so `#` and its digest stand for it.
    package let key: String
    package let name: String

    package init(key: String, name: String) {
        self.key = key
        self.name = name
    }

    package static func key(ofSelfRegistered id: String) -> String {
        "#" + Base64.encode(DigestHash.digest(of: Array(id.utf8)).encoded, .url)
    }

    package var isSelfRegistered: Bool { self.key.utf8.first == UInt8(ascii: "#") }

    var isWellFormed: Bool {
        self.key.fits(1...OAuthClient.urlBytesMax) && self.name.fits(1...OAuthClient.nameBytesMax)
    }
}

package struct UserSession: Hashable, Sendable {
    package let user: UserID
    package let session: SessionID

    package init(_ user: UserID, _ session: SessionID) {
        self.user = user
        self.session = session
    }
}

extension SessionID {
    private static let grantMark: UInt64 = 0xFFFF_6A17

    /// The mark is a time that no other id has. Grants sort by the second of their consent.
    package init(grantAt time: Timestamp, random: UInt64) {
        let seconds = UInt64(UInt32(truncatingIfNeeded: time.milliseconds / 1_000))
        self.init(high: Self.grantMark << 32 | seconds, low: random)
    }

    package var isOfGrant: Bool { self.high >> 32 == Self.grantMark }

    /// Of a grant: when the person agreed.
    package var grantedAt: Timestamp { Timestamp(milliseconds: Int64(self.high & 0xFFFF_FFFF) * 1_000) }
}

extension OAuthGrant: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.id)
        writer.write(self.user)
        writer.write(self.client.key)
        writer.write(self.client.name)
        writer.write(self.redirectHost)
        writer.write(self.scopes)
        writer.write(self.isForMCPOnly)
        writer.writeVariable(self.listedAt)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(
            id: try reader.read(), user: try reader.read(),
            client: OAuthClientName(
                key: try reader.read(String.self, max: OAuthClient.urlBytesMax),
                name: try reader.read(String.self, max: OAuthClient.nameBytesMax)),
            redirectHost: try reader.read(String.self, max: OAuthClient.urlBytesMax), scopes: try reader.read(),
            isForMCPOnly: try reader.read())
        self.listedAt = try reader.readVariable()
    }
}

extension UserSession: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.user)
        writer.write(self.session)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(try reader.read(), try reader.read())
    }
}
