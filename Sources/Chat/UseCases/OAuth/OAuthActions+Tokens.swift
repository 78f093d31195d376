import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel
import Identity

package struct OAuthTokens: Sendable {
    package let accessToken: String
    package let seconds: UInt32
    package let refreshToken: String
    package let scopes: Scopes
}

// A client drops its tokens after `invalid_grant`. So only a shard's refusal becomes that error, never its silence.

extension OAuthActions {
    private static let ended = OAuthError(.invalidGrant, "The grant has ended, or never began. Ask the person again.")

    /// The grant that the form's code or token names, if this cluster issued it. It may have ended.
    package func grant(namedIn form: OAuthParameters) throws -> UserSession? {
        let secrets = try self.actions.secrets()
        let token =
            switch form["grant_type"] {
            case "authorization_code": form["code"]
            case "refresh_token": form["refresh_token"]
            default: form["token"]
            }
        guard let token else { return nil }
        if let claim = RefreshTokens(ofGrants: secrets).claim(of: token) {
            return UserSession(claim.user, claim.session)
        }
        if let grant = AuthorizationCodes(secrets).code(token)?.start.grant { return UserSession(grant.user, grant.id) }
        return GrantTokens(secrets).grant(of: token)
    }

    /// - Parameter mayAsk: false for a stranger, whose request must cost the directory nothing.
    /// - Returns: the client's key, as grants have it.
    package func authenticate(client id: String?, secret: String?, mayAsk: Bool) async throws -> String {
        let refusal = OAuthError(.invalidClient, "The client_id or the client_secret is not valid.")
        guard let id else { throw refusal }
        if ClientDocuments.host(of: id) != nil { return id }
        let clients = RegisteredClients(try self.actions.secrets().lasting)
        let shown = Array((secret ?? "").utf8)
        if let client = clients.client(id) {
            guard !client.isConfidential || ConstantTime.equal(shown, Array(clients.secret(of: id).utf8)) else {
                throw refusal
            }
            return OAuthClientName.key(ofSelfRegistered: id)
        }
        guard OAuthClientID(id) != nil, let client = try await self.listedClient(id, mayAsk: mayAsk),
            client.secret.map({ $0 == DigestHash.digest(of: shown) }) ?? true
        else { throw refusal }
        return id
    }

    package func tokens(for form: OAuthParameters, client: String) async throws -> OAuthTokens {
        do {
            switch try form.required("grant_type") {
            case "authorization_code": return try await self.redeem(form, client: client)
            case "refresh_token": return try await self.refresh(form, client: client)
            default: throw OAuthError(.unsupportedGrantType, "Use authorization_code or refresh_token.")
            }
        } catch let problem as Problem
            where [.sessionEnded, .userDeactivated, .notFound, .forbidden, .invalid, .quota].contains(problem.code)
        {
            throw Self.ended
        }
    }

    private func redeem(_ form: OAuthParameters, client: String) async throws -> OAuthTokens {
        let (text, verifier) = (try form.required("code"), try form.required("code_verifier"))
        guard let code = AuthorizationCodes(try self.actions.secrets()).code(text),
            code.start.grant.client.key == client, code.accepts(verifier: verifier),
            form["redirect_uri"].map(code.wasSent) ?? true
        else {
            throw OAuthError(.invalidGrant, "The code is not for this client, code_verifier and redirect_uri.")
        }
        let isForMCPOnly = try self.isForMCPOnly(form, within: code.start.grant)
        // Without the directory no token can be issued, so the code must not be spent then.
        _ = try await self.actions.answer(ListGrants(of: code.start.user, limit: 1))
        var session = try await self.actions.performRepeatedly(code.start)
        let grant = try await self.awaitListing(of: session)
        // A repeat gets the same tokens.
        session.generation = 1
        return try self.tokens(of: grant, session, grant.scopes, isForMCPOnly: isForMCPOnly, at: session.rotatedAt)
    }

    /// The directory lists a grant a moment after the user's shard has started it, or else has that shard end it.
    private func awaitListing(of session: SessionRecord) async throws -> OAuthGrant {
        for _ in 0..<30 {
            if let grant = try await self.grant(UserSession(session.user, session.id)) { return grant }
            _ = try await self.actions.answer(GetSession(session.user, session.id))
            try await self.actions.runtime.sleep(for: .milliseconds(100))
        }
        throw ServiceError.outcomeUnknown
    }

    private func refresh(_ form: OAuthParameters, client: String) async throws -> OAuthTokens {
        let token = try form.required("refresh_token")
        guard let claim = RefreshTokens(ofGrants: try self.actions.secrets()).claim(of: token) else { throw Self.ended }
        guard let grant = try await self.grant(UserSession(claim.user, claim.session)), grant.client.key == client
        else { throw Self.ended }
        let isForMCPOnly: Bool = try self.isForMCPOnly(form, within: grant)
        // Many clients repeat what they first asked for, even if the person granted less.
        let scopes: Scopes = grant.scopes.intersection(form.scopes ?? grant.scopes)
        guard !scopes.isEmpty else {
            throw OAuthError(.invalidScope, "The grant lacks this scope. Ask the person again.")
        }
        guard
            try await !self.actions.chat.lacksSecondFactor(
                Principal(user: grant.user, role: .member, session: grant.id))
        else { throw OAuthError(.invalidGrant, "The workspace now requires a second factor. Ask the person again.") }
        let session = try await self.actions.performRepeatedly(
            RotateSession(claim.user, claim.session, generation: claim.generation))
        return try self.tokens(of: grant, session, scopes, isForMCPOnly: isForMCPOnly, at: self.actions.now())
    }

    /// RFC 7009: a token that is not valid, or is another client's, is no error.
    package func revoke(_ form: OAuthParameters, client: String) async throws {
        _ = try form.required("token")
        guard let key = try self.grant(namedIn: form),
            try await self.grant(key)?.client.key == client
        else { return }
        try await self.actions.performRepeatedly(EndSession(key.user, key.session))
        try await self.actions.awaitRevocations(of: key.user)
    }

    private func grant(_ key: UserSession) async throws -> OAuthGrant? {
        if let known = self.actions.chat.directory.accounts.oauth.grant(key.session, of: key.user) { return known }
        return try await self.actions.answer(ListGrants(of: key.user, from: key.session, limit: 1))
            .first { $0.id == key.session }
    }

    private func isForMCPOnly(_ form: OAuthParameters, within grant: OAuthGrant) throws(OAuthError) -> Bool {
        let asked = try form.isForMCPOnly(at: self.issuer) ?? grant.isForMCPOnly
        guard asked || !grant.isForMCPOnly else {
            throw OAuthError(.invalidTarget, "The grant is only for \(self.issuer)/mcp.")
        }
        return asked
    }

    private func tokens(
        of grant: OAuthGrant, _ session: SessionRecord, _ scopes: Scopes, isForMCPOnly: Bool, at now: Timestamp
    ) throws -> OAuthTokens {
        let secrets = try self.actions.secrets()
        let claim = GrantClaim(grant, scopes: scopes, isForMCPOnly: isForMCPOnly, at: now, end: session.expiresAt)
        return OAuthTokens(
            accessToken: GrantTokens(secrets).token(for: claim), seconds: claim.seconds,
            refreshToken: RefreshTokens(ofGrants: secrets).token(for: RefreshClaim(session)), scopes: claim.scopes)
    }
}
