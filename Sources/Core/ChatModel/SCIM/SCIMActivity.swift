import ClusterModel

/// Whether the identity provider's SCIM requests still get through. Since data version 5.
package struct SCIMActivity: Hashable, Sendable {
    package enum Stop: Hashable, Sendable {
        /// The token ended with the role of its creator, and nobody has replaced it.
        case tokenLost
        case revokedTokenPresented
    }

    package static let revokedMax = 4
    /// The times of requests are this exact, so that few requests write to the log.
    private static let stepMilliseconds: Int64 = 60_000
    /// Providers retry within hours. One that has been silent for a day has been turned off.
    private static let silenceMilliseconds: Int64 = 86_400_000

    /// The digests of the last tokens that were revoked or replaced, oldest first.
    package var revoked: [Digest] = []
    package var isTokenLost = false
    /// False for a token of an earlier data version, whose users may rely on being matched by name.
    package var isTokenNew = false
    package var lastAcceptedAt: Timestamp?
    /// When a revoked token was last presented. An accepted request and a change of the token clear it.
    package var lastRefusedAt: Timestamp?
    /// The provider of the token that is lost. Its users are still SCIM's.
    package var lostProvider: String?

    package init() {}

    /// Why people who leave are not being deactivated. nil if they are, or if SCIM is off on purpose.
    package func stop(at now: Timestamp) -> Stop? {
        if self.isTokenLost { return .tokenLost }
        guard let refused = self.lastRefusedAt, now < refused.advanced(byMilliseconds: Self.silenceMilliseconds) else {
            return nil
        }
        return .revokedTokenPresented
    }

    /// Whether a request with the current token, or with a revoked one, is worth recording.
    package func isNews(accepted: Bool, at now: Timestamp) -> Bool {
        if accepted, self.lastRefusedAt != nil { return true }
        let last = accepted ? self.lastAcceptedAt : self.lastRefusedAt
        return last.map { now >= $0.advanced(byMilliseconds: Self.stepMilliseconds) } ?? true
    }
}

extension SCIMActivity: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.revoked)
        writer.write(self.isTokenLost)
        writer.write(self.isTokenNew)
        writer.write(self.lastAcceptedAt)
        writer.write(self.lastRefusedAt)
        writer.write(self.lostProvider)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.revoked = try reader.readArray(bytesEach: 32)
        self.isTokenLost = try reader.read()
        self.isTokenNew = try reader.read()
        self.lastAcceptedAt = try reader.readOptional()
        self.lastRefusedAt = try reader.readOptional()
        self.lostProvider = try reader.readOptionalText(max: WireLimits.name)
    }
}
