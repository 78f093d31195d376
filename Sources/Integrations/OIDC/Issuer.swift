import ClientProtocol
import SignOn

/// This node's copy of a provider's discovery document and keys. It verifies the provider's signatures.
actor Issuer {
    private static let rotationInterval = Duration.seconds(10)
    /// How long a key that the provider has withdrawn may still be accepted.
    private static let keysLifetime = Duration.seconds(600)

    private let url: String
    private let client: ProviderClient
    private let document = SharedFetch<Discovery>()
    private let keys = SharedFetch<[SigningKey]>()
    private var rotatedAt: ContinuousClock.Instant?
    private var renewedAt: ContinuousClock.Instant?

    init(url: String, client: ProviderClient) {
        self.url = url
        self.client = client
    }

    func discovery() async throws(SignOnError) -> Discovery {
        if let known = await self.document.latest { return known.value }
        return try await self.fetchDiscovery()
    }

    func fetchDiscovery() async throws(SignOnError) -> Discovery {
        try await self.document.fetch { [url, client] () throws(SignOnError) in
            try Discovery(try await client.object(at: Discovery.url(of: url), "the discovery document"), of: url)
        }
    }

    @discardableResult
    func fetchKeys() async throws(SignOnError) -> [SigningKey] {
        let url = try await self.discovery().keysURL
        return try await self.keys.fetch { [client] () throws(SignOnError) in
            let keys = await SigningKey.all(in: try await client.object(at: url, "the key set"))
            guard !keys.isEmpty else { throw .unavailable("the key set has no key that can verify signatures") }
            return keys
        }
    }

    /// Checks the signature and `iss`.
    nonisolated func verify(_ token: SignedToken) async throws(SignOnError) {
        let issuer = try await self.discovery().issuer
        guard token.text("iss") == issuer else {
            throw .invalid("the token's iss is \(SignOnError.quote(token.text("iss") ?? "")), not that of the provider")
        }
        var (keys, areFresh) = try await self.currentKeys()
        if keys.contains(where: { $0.hasSigned(token) }) { return }
        let namesKnownKey = token.keyID != nil && keys.contains { $0.id == token.keyID }
        if !areFresh, !namesKnownKey {
            keys = try await self.rotatedKeys()
            if keys.contains(where: { $0.hasSigned(token) }) { return }
        }
        let isKnown = keys.contains { $0.mayHaveSigned(token) }
        throw .invalid(isKnown ? "the token's signature is wrong" : "the token's key is not in the provider's key set")
    }

    /// Old keys are renewed in the background, so that a provider that is down delays no token.
    private func currentKeys() async throws(SignOnError) -> (keys: [SigningKey], areFresh: Bool) {
        guard let known = await self.keys.latest else { return (try await self.fetchKeys(), true) }
        if known.at + Self.keysLifetime < .now, Self.isDue(after: self.renewedAt) {
            self.renewedAt = .now
            // After a failure the old keys stay. The health check reports it.
            Task { _ = try? await self.fetchKeys() }
        }
        return (known.value, false)
    }

    /// Anybody can present an unknown `kid`. A failed request does not count, so that an error is not remembered.
    private func rotatedKeys() async throws(SignOnError) -> [SigningKey] {
        guard Self.isDue(after: self.rotatedAt) else { return await self.keys.latest?.value ?? [] }
        let keys = try await self.fetchKeys()
        self.rotatedAt = .now
        return keys
    }

    private static func isDue(after last: ContinuousClock.Instant?) -> Bool {
        last.map { $0 + Self.rotationInterval <= .now } ?? true
    }
}
