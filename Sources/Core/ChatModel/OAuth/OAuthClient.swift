import ClusterModel

/// Which OAuth clients may act for a person who agrees.
package enum OAuthPolicy: UInt16, Sendable, Hashable, NamedCase, ByteCoded {
    case off = 1
    /// Those on the administrators' list.
    case approved = 2
    case any = 3

    package static var wireName: StaticStringName { "OAuthPolicy" }

    package var name: String {
        switch self {
        case .off: "off"
        case .approved: "approved"
        case .any: "any"
        }
    }

    package func allows(isListed: Bool) -> Bool { self == .any || self == .approved && isListed }
}

extension WorkspaceSettings {
    /// The setting `oauth_clients` in effect: where integrations need approval, so do clients.
    package var oauthPolicy: OAuthPolicy {
        self.oauthClients == .any && self.integrations == .approval ? .approved : self.oauthClients
    }
}

package struct OAuthClientID: PrefixedID {
    package static let prefix = "oac_"
    package let high: UInt64
    package let low: UInt64
    package init(high: UInt64, low: UInt64) {
        self.high = high
        self.low = low
    }
}

/// An entry of the administrators' list: a client that they created, or the metadata document of one that they approved.
package struct OAuthClient: Hashable, Sendable {
    package static let countMax = 200
    package static let nameBytesMax = 256
    package static let urlBytesMax = 512
    package static let redirectURIsMax = 10

    package let id: OAuthClientID
    package let name: String
    package let metadataURL: String?
    /// Empty if a document has them.
    package let redirectURIs: [String]
    /// The SHA-256 of a confidential client's secret.
    package let secret: Digest?
    package let createdAt: Timestamp

    package init(
        id: OAuthClientID, name: String, metadataURL: String?, redirectURIs: [String], secret: Digest?,
        createdAt: Timestamp
    ) {
        self.id = id
        self.name = name
        self.metadataURL = metadataURL
        self.redirectURIs = redirectURIs
        self.secret = secret
        self.createdAt = createdAt
    }

    /// Its `client_id`.
    package var key: String { self.metadataURL ?? self.id.description }

    package func hasKey(_ key: String) -> Bool { self.key.utf8.elementsEqual(key.utf8) }

    package var isWellFormed: Bool {
        self.name.fits(1...Self.nameBytesMax) && self.key.fits(1...Self.urlBytesMax)
            && self.redirectURIs.count <= Self.redirectURIsMax
            && self.redirectURIs.allSatisfy { $0.fits(1...Self.urlBytesMax) }
    }
}

extension OAuthClient: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.id)
        writer.write(self.name)
        writer.write(self.metadataURL)
        writer.write(texts: self.redirectURIs)
        writer.write(self.secret)
        writer.write(self.createdAt)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        let id: OAuthClientID = try reader.read()
        let name = try reader.read(String.self, max: Self.nameBytesMax)
        let url = try reader.readOptionalText(max: Self.urlBytesMax)
        guard let uris = try reader.readOptionalTexts() else { throw .invalid("OAuthClient.redirectURIs") }
        self.init(
            id: id, name: name, metadataURL: url, redirectURIs: uris, secret: try reader.readOptional(),
            createdAt: try reader.read())
    }
}
