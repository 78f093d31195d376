import ClientProtocol
import ClusterModel
import Crypto
import Logging
import SignOn

/// OpenID Connect: the authorization code flow with PKCE, back-channel logout, and access tokens as bearer tokens.
package struct OIDCProvider: RedirectProvider, LogoutProvider, AccessTokenProvider {
    package let settings: ProviderSettings
    let connection: OIDCSettings
    let client: ProviderClient
    let issuer: Issuer
    let logger: Logger
    private let tokenEndpoint: TokenEndpoint
    private let now: @Sendable () -> Timestamp

    package init(_ settings: ProviderSettings, _ connection: OIDCSettings, environment: ProviderEnvironment) {
        self.settings = settings
        self.connection = connection
        self.client = ProviderClient(tls: environment.tls)
        self.issuer = Issuer(url: connection.issuer, client: self.client)
        self.tokenEndpoint = TokenEndpoint(connection, client: self.client)
        self.logger = environment.logger
        self.now = environment.now
    }

    /// Does not try the client secret: providers report a made-up code as an attack.
    package func probe() async throws(SignOnError) -> String {
        let discovery = try await self.issuer.fetchDiscovery()
        let algorithms = Set(try await self.issuer.fetchKeys().map(\.algorithm.rawValue)).sorted()
        return "The issuer \(SignOnError.quote(discovery.issuer)) has keys for \(algorithms.joined(separator: ", "))."
    }

    // MARK: Signing in

    /// Fetches the discovery document, so that a provider that is down gives Roost's error and not the browser's.
    package func authorizationURL(for flow: SignOnFlow) async throws(SignOnError) -> String {
        let endpoint = try await self.issuer.fetchDiscovery().authorizationEndpoint
        let challenge = Base64.encode(Array(SHA256.hash(data: Array(flow.verifier.utf8))), .url)
        let query = FormEncoding.encode([
            "response_type": "code", "client_id": self.connection.clientID, "redirect_uri": flow.urls.callback,
            "scope": self.connection.scopes.joined(separator: " "), "state": flow.state, "nonce": flow.nonce,
            "code_challenge": challenge, "code_challenge_method": "S256",
        ])
        let further = self.connection.parameters.map { "&\(PercentCode.encode($0))=\(PercentCode.encode($1))" }
        return endpoint + (endpoint.contains("?") ? "&" : "?") + query + further.sorted().joined()
    }

    package func identity(
        from response: [String: String], in flow: SignOnFlow
    ) async throws(SignOnError) -> VerifiedIdentity {
        if let error = response["error"] { throw Self.failure(error, response["error_description"]) }
        guard let code = response["code"], !code.isEmpty else { throw .invalid("the callback has no code") }
        let discovery = try await self.issuer.discovery()
        // Otherwise one provider could be sent the code of another (RFC 9207).
        guard response["iss"].map({ $0 == discovery.issuer }) ?? !discovery.sendsIssuer else {
            throw .invalid("the callback's iss is missing or names another provider")
        }
        let tokens = try await self.tokenEndpoint.exchange(code, in: flow, at: discovery)
        let token = try SignedToken(tokens.id)
        try token.checkIDToken(client: self.connection.clientID, nonce: flow.nonce, at: self.now())
        try await self.issuer.verify(token)
        return try await self.identity(of: token, accessToken: tokens.access, at: discovery)
    }

    private static func failure(_ error: String, _ description: String?) -> SignOnError {
        let reason = "the provider responded with " + SignOnError.quote(error + (description.map { ": \($0)" } ?? ""))
        return ["server_error", "temporarily_unavailable"].contains(error) ? .unavailable(reason) : .refused(reason)
    }

    // MARK: Tokens that arrive on their own

    package func logout(token text: String) async throws(SignOnError) -> ProviderLogout {
        let token = try SignedToken(text)
        try token.checkLogoutToken(client: self.connection.clientID, at: self.now())
        try await self.issuer.verify(token)
        return ProviderLogout(
            subject: token.text("sub").map { Array($0.utf8) }, sessionID: token.text("sid"), tokenID: token.signedBytes,
            issuedBy: (try token.time("iat") ?? self.now()).advanced(byMilliseconds: SignedToken.leewayMilliseconds))
    }

    package var acceptsAccessTokens: Bool { self.connection.apiAudience != nil }

    package func access(token text: String) async throws(SignOnError) -> ProviderAccess? {
        guard let audience = self.connection.apiAudience, let token = try? SignedToken(text),
            token.text("iss").map(Discovery.trimmed) == Discovery.trimmed(self.connection.issuer)
        else { return nil }
        let now = self.now()
        let expiresAt = try token.checkAccessToken(audience: audience, client: self.connection.clientID, at: now)
        try await self.issuer.verify(token)
        // Not the signature: an ECDSA signature has a second valid form, which would escape a revocation.
        return ProviderAccess(
            identity: try self.settings.identity(from: Claims(token.claims), sessionID: token.text("sid")),
            tokenID: token.text("jti").map { Array($0.utf8) } ?? token.signedBytes,
            issuedAt: try token.time("iat") ?? now, expiresAt: expiresAt)
    }
}
