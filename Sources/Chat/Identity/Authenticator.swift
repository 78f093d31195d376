import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel
import Synchronization

/// Why someone is not let in. All are a 401, or close 4401; `revoked` is close 4403 on an open socket.
package enum AuthFailure: Error, Sendable, Hashable, CaseIterable {
    /// No token at all.
    case missing
    /// Not one of ours, or not in form.
    case invalid
    case expired
    /// The session has ended.
    case revoked
    /// The bot waits for approval or is blocked: 403.
    case approvalRequired
    /// This node has no keys yet, may have missed a rotation, or knows that its copy of the directory is behind: 503.
    case notReady
    /// The keys of the token's sign-on provider cannot be fetched: 503.
    case providerUnavailable

    package var problem: Problem {
        switch self {
        case .missing: Problem(.unauthenticated, detail: "Send the header 'Authorization: Bearer <access token>'.")
        case .invalid: Problem(.invalidToken)
        case .expired: Problem(.invalidToken, detail: "The access token has expired.")
        case .revoked: Problem(.sessionEnded)
        case .approvalRequired: Problem(.approvalRequired)
        case .notReady: Problem(.notReady)
        case .providerUnavailable: Problem(.providerUnavailable, retryAfterSeconds: 10)
        }
    }
}

/// Tells who a token belongs to, and makes new tokens. Thread-safe; one a node.
///
/// A token is proven once and then remembered by its hash; that it has expired or that its session was
/// revoked is asked at every use, against the node's own copy of the directory. No token is accepted while the node
/// knows that this copy is behind.
package final class Authenticator: Sendable {
    private struct State {
        var tokens: AccessTokens?
        var verified: VerifiedTokens
        var providers: (any ProviderTokens)?
        var provided = RecentProviderTokens()
    }

    private let directory: @Sendable () -> DirectorySnapshot
    /// nil if `directory` always counts as current.
    private let service: (any ChatService)?
    private let now: @Sendable () -> Timestamp
    private let runtime: any Runtime
    private let state: Mutex<State>
    package let keyWatch: KeyWatch

    package convenience init(_ service: any ChatService, now: @escaping @Sendable () -> Timestamp) {
        self.init(directory: { service.directory }, now: now, service: service)
    }

    /// - Parameter service: finds out whether `directory` is behind. Without it, `directory` counts as current.
    package init(
        directory: @escaping @Sendable () -> DirectorySnapshot, now: @escaping @Sendable () -> Timestamp,
        cachedTokensMax: Int = 20_000, service: (any ChatService)? = nil
    ) {
        let known: @Sendable () -> String = { directory().keyIDs.newest }
        self.runtime = service?.runtime ?? SystemRuntime()
        self.keyWatch = KeyWatch(runtime: self.runtime, known: known) {
            guard let service else { return known() }
            return try? await service.currentKeyIDs().newest
        }
        self.service = service
        self.directory = directory
        self.now = now
        self.state = Mutex(State(verified: VerifiedTokens(generationCountMax: max(cachedTokensMax / 2, 1))))
    }

    /// From now on, a token that is not the cluster's own is shown to the sign-on providers.
    package func accept(_ providers: any ProviderTokens) {
        self.state.withLock { $0.providers = providers }
    }

    // MARK: Who asks

    /// Never suspends: nil when `authenticate` must be awaited, because the token was not proven lately or the copy of the
    /// directory is not current. For event loops, before they start a task.
    package func authenticateIfKnown(token: String, at resource: GrantResource? = nil) -> Result<
        Authenticated, AuthFailure
    >? {
        guard (self.service?.directoryCopy ?? .current) == .current else { return nil }
        return self.recognize(token, at: resource)
    }

    /// By the copy of the directory as it is.
    private func recognize(_ token: String, at resource: GrantResource?) -> Result<Authenticated, AuthFailure>? {
        guard token.utf8.count <= AccessTokens.tokenBytesMax else { return .failure(.invalid) }
        let directory = self.directory()
        guard let keys = directory.signingKeys(at: self.now()) else { return .failure(.notReady) }
        if BotTokens.mayBeOne(token) {
            guard let claim = BotTokens(keys.lasting).claim(of: token, after: directory.restoration) else {
                return .failure(.invalid)
            }
            // A bot that is newer than this node's copy of the directory may be waiting.
            guard directory.workspace.integrations == .open || directory.accounts.bot(claim.bot) != nil else {
                return .failure(.notReady)
            }
            return self.current(claim.authenticated, in: directory)
        }
        if GrantTokens.mayBeOne(token) {
            guard let resource, let claim = GrantTokens(keys).claim(of: token),
                resource == .mcp || !claim.isForMCPOnly
            else { return .failure(.invalid) }
            // A copy of the directory that is older than the grant cannot tell whether it has ended.
            guard
                directory.accounts.version >= claim.listedAt
                    || directory.accounts.grant(of: claim.authenticated.actor) != nil
            else { return nil }
            return self.current(claim.authenticated, in: directory)
        }
        if let token = AppToken(token, .bot) { return self.authenticateIfKnown(token, in: directory) }
        let key = VerifiedTokens.key(token)
        let known = self.state.withLock { state in
            guard state.tokens?.isMade(from: keys) == true else { return Authenticated?.none }
            return state.verified.find(key) ?? state.provided.find(key, at: self.now())
        }
        guard let known else { return nil }
        return self.current(known, in: directory)
    }

    /// - Parameter evenIfBehind: a copy of the directory that cannot catch up counts too. Only for reading the cluster's
    ///   status.
    package func authenticate(
        token: String, at resource: GrantResource? = nil, evenIfBehind: Bool = false
    ) async -> Result<Authenticated, AuthFailure> {
        guard await self.awaitCurrentDirectory() || evenIfBehind else { return .failure(.notReady) }
        if let known = self.recognize(token, at: resource), known != .failure(.invalid) {
            return known
        }
        do {
            let found: Result<Authenticated, AuthFailure>? = try await self.keyWatch.verifying {
                let result = await self.verify(token, at: resource)
                return result == .failure(.invalid) ? nil : result
            }
            return found ?? .failure(.invalid)
        } catch {
            return .failure(.notReady)
        }
    }

    private func awaitCurrentDirectory() async -> Bool {
        guard let service = self.service else { return true }
        return await service.awaitCurrentDirectory()
    }

    /// With the keys that this node has now.
    private func verify(_ token: String, at resource: GrantResource?) async -> Result<Authenticated, AuthFailure> {
        if let known = self.recognize(token, at: resource) { return known }
        if GrantTokens.mayBeOne(token) {
            return await self.waiting { self.recognize(token, at: resource) } ?? .failure(.notReady)
        }
        if let token = AppToken(token, .bot) { return await self.authenticate(token) }
        let directory = self.directory()
        guard let keys = directory.signingKeys(at: self.now()), let tokens = await self.tokens(for: keys) else {
            return .failure(.notReady)
        }
        switch await tokens.verify(token) {
        case .failure(let failure):
            guard let providers = self.state.withLock({ $0.providers }) else { return .failure(failure) }
            return await providers.authenticate(token: token).flatMap { authenticated in
                self.state.withLock {
                    $0.provided.insert(authenticated, for: VerifiedTokens.key(token), at: self.now())
                }
                return self.current(authenticated, in: self.directory())
            }
        case .success(let authenticated):
            let key = VerifiedTokens.key(token)
            self.state.withLock { state in
                guard state.tokens?.isMade(from: keys) == true else { return }
                state.verified.insert(authenticated, for: key)
            }
            return self.current(authenticated, in: directory)
        }
    }

    /// For the token that opens an app's sockets. It is valid nowhere else.
    package func authenticate(appToken: String) async -> Result<Authenticated, AuthFailure> {
        guard let token = AppToken(appToken, .socket) else { return .failure(.invalid) }
        guard await self.awaitCurrentDirectory() else { return .failure(.notReady) }
        return await self.authenticate(token)
    }

    private func authenticate(_ token: AppToken) async -> Result<Authenticated, AuthFailure> {
        await self.waiting { self.authenticateIfKnown(token, in: self.directory()) } ?? .failure(.invalid)
    }

    /// Waits up to a second for a token that another node has just issued.
    private func waiting(
        for check: () -> Result<Authenticated, AuthFailure>?
    ) async -> Result<Authenticated, AuthFailure>? {
        for _ in 0..<20 {
            if let known = check() { return known }
            do { try await self.runtime.sleep(for: .milliseconds(50)) } catch { return .failure(.notReady) }
        }
        return nil
    }

    private func authenticateIfKnown(
        _ token: AppToken, in directory: DirectorySnapshot
    ) -> Result<Authenticated, AuthFailure>? {
        guard directory.secrets != nil else { return .failure(.notReady) }
        if let found = token.authenticated(by: directory.accounts) { return self.current(found, in: directory) }
        return token.isRecent(at: self.now()) ? nil : .failure(.invalid)
    }

    /// Takes the value of an `Authorization` header; the scheme is `Bearer`, in any case (RFC 6750).
    package func authenticate(
        authorization header: String?, at resource: GrantResource? = nil, evenIfBehind: Bool = false
    ) async -> Result<Authenticated, AuthFailure> {
        guard let header else { return .failure(.missing) }
        guard let token = Self.bearerToken(header) else { return .failure(.invalid) }
        return await self.authenticate(token: token, at: resource, evenIfBehind: evenIfBehind)
    }

    package static func bearerToken(_ header: String) -> String? {
        let parts = header.split(separator: " ", maxSplits: 1)
        guard parts.count == 2, parts[0].lowercased() == "bearer" else { return nil }
        return String(parts[1])
    }

    /// Whether someone who was let in earlier still may be: for long-lived sockets.
    package func isRevoked(_ session: SessionID) -> Bool {
        self.directory().revokedSessions.contains(session)
    }

    /// The token proves who asks. What they may do is the account's: a role that was taken away ends with it, and not
    /// with the token. Who is not in the directory's copy yet has just signed up, and is what the token says.
    private func current(
        _ authenticated: Authenticated, in directory: DirectorySnapshot
    ) -> Result<Authenticated, AuthFailure> {
        if let failure = AccessTokens.check(authenticated, at: self.now()) { return .failure(failure) }
        let actor = authenticated.actor
        if directory.revokedSessions.contains(actor.session) { return .failure(.revoked) }
        if directory.accounts.isRevoked(actor.user, actor.session) { return .failure(.revoked) }
        guard directory.accounts.isApproved(actor.user) else { return .failure(.approvalRequired) }
        guard let account = directory.accounts[actor.user] else { return .success(authenticated) }
        guard account.role != actor.role else { return .success(authenticated) }
        return .success(
            Authenticated(
                actor: Principal(user: actor.user, role: account.role, session: actor.session),
                issuedAt: authenticated.issuedAt, expiresAt: authenticated.expiresAt, scopes: authenticated.scopes))
    }

    // MARK: Tokens

    /// Seconds that a new access token is good for, unless its session ends earlier.
    package static let accessTokenSeconds = AccessTokens.lifetimeSeconds

    /// A new access token for who has just proven to be `actor`.
    package func issueAccessToken(for actor: Principal, seconds: Int64 = accessTokenSeconds) async throws(AuthFailure)
        -> String
    {
        guard let keys = self.directory().signingKeys(at: self.now()), let tokens = await self.tokens(for: keys) else {
            throw .notReady
        }
        let now = self.now()
        var generator: RuntimeGenerator = self.runtime.generator
        let id = TokenID(now: now, using: &generator)
        do {
            return try await tokens.sign(actor, id: id, at: now, seconds: seconds)
        } catch {
            // Signing fails only with a key that can not sign, and then the node can not serve.
            throw .notReady
        }
    }

    /// The newest token of a bot.
    package func token(of bot: BotRecord) throws(AuthFailure) -> String {
        guard let secrets = self.directory().secrets else { throw .notReady }
        return BotTokens(secrets).token(for: BotClaim(bot))
    }

    /// The body of `/.well-known/jwks.json`; nil while the node has no keys.
    package func keySet() async -> [UInt8]? {
        guard let keys = self.directory().signingKeys(at: self.now()) else { return nil }
        return await self.tokens(for: keys)?.keySet(at: self.now())
    }

    /// The signer of `keys`, made at their first use; a new key forgets what an older one had proven.
    private func tokens(for keys: SigningKeys) async -> AccessTokens? {
        let present = self.state.withLock { $0.tokens }
        if let present, present.isMade(from: keys) { return present }
        guard let made = try? await AccessTokens(keys) else { return nil }
        self.state.withLock { state in
            guard state.tokens?.isMade(from: keys) != true else { return }
            state.tokens = made
            state.verified.removeAll()
        }
        return made
    }
}
