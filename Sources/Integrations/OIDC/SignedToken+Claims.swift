import ClientProtocol
import ClusterModel
import JSON
import SignOn

// One key signs ID tokens, access tokens and logout tokens. These rules keep each kind from passing as another.

extension SignedToken {
    /// How far the provider's clock may differ from this node's.
    static let leewayMilliseconds: Int64 = 60_000
    /// The life of a logout token without `exp`, which the first version of the standard did not require.
    private static let logoutMilliseconds: Int64 = 300_000
    private static let logoutEvent = "http://schemas.openid.net/event/backchannel-logout"

    /// OpenID Connect Core, 3.1.3.7.
    func checkIDToken(client: String, nonce: String, at now: Timestamp) throws(SignOnError) {
        guard !self.isMarkedAsAccessToken, !self.isMarkedAsLogoutToken else {
            throw .invalid("the token is not an ID token")
        }
        try self.checkAudience(client)
        guard self.audiences.count == 1 || self.text("azp") != nil else {
            throw .invalid("the token has several audiences and no azp")
        }
        guard self.claims["azp"] == nil || self.text("azp") == client else {
            throw .invalid("the token was issued to another client")
        }
        guard self.claims["iat"] != nil else { throw .invalid("the token has no iat") }
        try self.checkTimes(at: now)
        guard self.text("nonce") == nonce else { throw .invalid("the token's nonce is not that of this sign-in") }
        guard self.text("sub") != nil else { throw .invalid("the token has no sub") }
    }

    /// Few providers follow RFC 9068, so a token that is not marked passes unless it could be an ID token.
    ///
    /// - Returns: when the token expires.
    func checkAccessToken(audience: String, client: String, at now: Timestamp) throws(SignOnError) -> Timestamp {
        let hasScopes = self.claims["scope"] != nil || self.claims["scp"] != nil
        let mayBeIDToken =
            ["nonce", "at_hash", "c_hash"].contains { self.claims[$0] != nil } || self.text("typ") == "ID"
            || self.text("token_use") == "id" || self.audiences.contains(client) && !hasScopes
        guard self.isMarkedAsAccessToken || !mayBeIDToken, !self.isMarkedAsLogoutToken else {
            throw .invalid("the token is not an access token")
        }
        guard self.claims["cnf"] == nil else { throw .invalid("the token is bound to a key, so it is no bearer token") }
        try self.checkAudience(audience)
        return try self.checkTimes(at: now)
    }

    /// OpenID Connect Back-Channel Logout, 2.6.
    func checkLogoutToken(client: String, at now: Timestamp) throws(SignOnError) {
        guard self.claims["events"]?.asObject?[Self.logoutEvent]?.asObject != nil, self.claims["nonce"] == nil,
            !self.isMarkedAsAccessToken
        else { throw .invalid("the token is not a logout token") }
        guard self.audiences.contains(client) else { throw .invalid("the token is for another client") }
        guard let issuedAt = try self.time("iat") else { throw .invalid("the token has no iat") }
        try self.checkTimes(at: now, defaultExpiry: issuedAt.advanced(byMilliseconds: Self.logoutMilliseconds))
        guard self.text("sid") != nil || self.text("sub") != nil else {
            throw .invalid("the token has neither sid nor sub")
        }
    }

    /// By RFC 9068, or as Keycloak and Amazon Cognito do it.
    private var isMarkedAsAccessToken: Bool {
        self.type == "at+jwt" || self.text("typ") == "Bearer" || self.text("token_use") == "access"
    }

    private var isMarkedAsLogoutToken: Bool {
        self.type == "logout+jwt" || self.claims["events"]?.asObject?[Self.logoutEvent] != nil
    }

    private func checkAudience(_ expected: String) throws(SignOnError) {
        let audiences = self.audiences
        guard audiences.contains(expected) else {
            let found = SignOnError.quote(audiences.joined(separator: " "))
            throw .invalid("the token's aud is \(found), not '\(expected)'")
        }
    }

    /// - Returns: when the token expires.
    @discardableResult
    private func checkTimes(at now: Timestamp, defaultExpiry: Timestamp? = nil) throws(SignOnError) -> Timestamp {
        guard let expiresAt = try self.time("exp") ?? defaultExpiry else { throw .invalid("the token has no exp") }
        guard now <= expiresAt.advanced(byMilliseconds: Self.leewayMilliseconds) else {
            throw .invalid("the token has expired")
        }
        for name in ["iat", "nbf"] {
            if let time = try self.time(name), time > now.advanced(byMilliseconds: Self.leewayMilliseconds) {
                throw .invalid("the token's \(name) is in the future; check the clocks")
            }
        }
        return expiresAt
    }
}
