import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel
import HTTPTypes
import Hummingbird
import Identity
import Logging
import UseCases

// Signing up, in and out.

extension RestService {
    var sessionRoutes: [RestRoute] {
        [
            RestRoute(.post, "/auth/register", .open, doc: .register) { try await self.register($0) },
            RestRoute(.post, "/auth/login", .open, doc: .login) { try await self.login($0) },
            RestRoute(.post, "/auth/refresh", .open, doc: .refresh) { try await self.refresh($0) },
            RestRoute(.post, "/auth/logout", .bearer, doc: .logout) { try await self.logout($0) },
            RestRoute(.post, "/auth/introspect", .bearer, doc: .introspect) { try await self.introspect($0) },
        ]
    }

    // MARK: Register

    private func register(_ call: RestCall) async throws -> RestAnswer {
        let cookie = try self.sessionCookie(call)
        let request = try RegisterRequest(try await call.object())
        if self.settings.rateLimits {
            let allowance = self.registrations.take(call.address, at: self.now())
            call.context.allowance.set(allowance)
            guard allowance.isAllowed else {
                throw Problem(.rateLimited, retryAfterSeconds: Int(allowance.retryAfterSeconds))
            }
        }
        let user = try await self.createUser(request, call)
        return try await self.startSession(of: user, nil, call, cookie, status: .created)
    }

    private func createUser(_ request: RegisterRequest, _ call: RestCall) async throws -> UserRecord {
        let account = NewAccount(
            username: request.username, displayName: request.displayName, email: request.email,
            passwordHash: try await self.hash(request.password),
            // What is no id names an invite that nobody has: the directory says whether one was needed at all.
            invite: request.invite.map { InviteID($0) ?? InviteID(high: 0, low: 0) })
        return try await self.actions.createAccount(account, call.context.logger)
    }

    func hash(_ password: String) async throws(Problem) -> String {
        do throws(PasswordError) { return try await self.passwords.hash(password) } catch { throw Problem(error) }
    }

    // MARK: Login

    private func login(_ call: RestCall) async throws -> RestAnswer {
        let cookie = try self.sessionCookie(call)
        let request = try LoginRequest(try await call.object())
        let (user, isRight) = try await self.authenticate(request.username, request.password, call)
        guard let user, isRight, self.bot(user.id) == nil else { throw Problem(.invalidCredentials) }
        // The shard of a person hears of a deactivation a moment after the directory has decided it.
        let isDeactivated = user.deactivatedAt != nil || self.chat.directory.accounts[user.id]?.deactivatedAt != nil
        guard !isDeactivated else { throw Problem(.userDeactivated) }
        let (_, profile) = try await self.profile(of: user.id)
        return try await self.startSession(of: user, profile, call, cookie, status: .ok)
    }

    /// Who has the name, and whether the password is that account's. Wrong passwords are counted, and soon refused unread.
    func authenticate(
        _ username: String, _ password: String, _ call: RestCall
    ) async throws -> (UserRecord?, isRight: Bool) {
        if self.settings.rateLimits,
            case .refuse(let seconds) = self.signIns.begin(account: username, address: call.address, at: self.now())
        {
            throw Problem(.rateLimited, detail: "Too many wrong passwords.", retryAfterSeconds: seconds)
        }
        func end(_ isRight: Bool?) -> Bool {
            self.signIns.end(account: username, address: call.address, isRight: isRight, at: self.now())
        }
        let user: UserRecord?
        let isRight: Bool
        do {
            user = try await self.credentials(of: username)
            isRight = try await self.verify(password, against: user?.passwordHash)
        } catch {
            _ = end(nil)
            throw error
        }
        if end(isRight), self.settings.rateLimits { await self.recordLock(of: username, call) }
        return (user, isRight)
    }

    private func verify(_ password: String, against hash: String?) async throws(Problem) -> Bool {
        do throws(PasswordError) {
            return try await self.passwords.verify(password, against: hash)
        } catch {
            throw Problem(error)
        }
    }

    /// Writes into the audit log that an account was tried too often from an address.
    ///
    /// Also for names that nobody has, so that the time of an answer tells nothing; what breaks the rule of names is no
    /// name. At most twenty notes an address and window, since the address as a whole is locked then.
    private func recordLock(of account: String, _ call: RestCall) async {
        guard TextRule.username.complaint(about: account) == nil else { return }
        let address = call.context.remoteAddress?.clientAddress ?? ""
        let note = AuditNote(
            actor: nil, action: "session.lock", target: account,
            details: [AuditDetail(name: "address", value: address)], at: self.now())
        do {
            try await self.performRepeatedly(RecordAudit(note))
        } catch {
            // The lock holds all the same; only its note is missing, which the node's log says.
            call.context.logger.warning("a lock is not in the audit log", metadata: ["error": "\(error)"])
        }
    }

    /// nil for a name that nobody has, and for one whose creation is not finished.
    private func credentials(of username: String) async throws -> UserRecord? {
        // What breaks the rule of names can have no owner; asking would only carry the text into a shard.
        guard TextRule.username.complaint(about: username) == nil,
            case .user(let id) = try await self.answer(GetNameOwner(UniqueName(kind: .user, name: username)))
        else { return nil }
        do throws(ServiceError) {
            return try await self.chat.answer(GetCredentials(id))
        } catch .refused(.notFound) {
            return nil
        }
    }

    private func startSession(
        of user: UserRecord, _ profile: ProfileExtra?, _ call: RestCall, _ cookie: SessionCookie?,
        status: HTTPResponse.Status
    ) async throws -> RestAnswer {
        let detail = SessionDetail(
            userAgent: (call.request.headers[.userAgent] ?? "").prefix(bytes: FormLimits.userAgentBytesMax),
            address: call.context.remoteAddress?.clientAddress ?? "")
        let started = try await self.actions.startSession(of: user.id, detail)
        return try await self.tokens(for: started, of: user, profile, cookie, status: status)
    }

    private func tokens(
        for session: SessionRecord, of user: UserRecord, _ profile: ProfileExtra?, _ cookie: SessionCookie?,
        status: HTTPResponse.Status
    ) async throws -> RestAnswer {
        let actor = Actor(user: user.id, role: user.role, session: session.id)
        let access: String
        do throws(AuthFailure) {
            access = try await self.authenticator.issueAccessToken(for: actor)
        } catch {
            throw error.problem
        }
        var refresh = RefreshTokens(try self.secrets()).token(for: RefreshClaim(session))
        var field: String?
        if let parts = cookie?.split(refresh) {
            refresh = parts.rest
            field = parts.field
        }
        var answer = RestAnswer.json(status) { writer in
            writer.beginObject()
            writer.key("user")
            writer.user(user, profile, view: .full)
            writer.field("access_token", access)
            writer.field("token_type", "Bearer")
            writer.field("expires_in", Authenticator.accessTokenSeconds)
            writer.field("refresh_token", refresh)
            writer.endObject()
        }
        answer.headers[.setCookie] = field
        return answer
    }

    /// Where the end of the refresh token goes; nil for all of it in the answer.
    ///
    /// A page that may go on at a node of another site takes no cookies along, so it gets the whole token.
    private func sessionCookie(_ call: RestCall) throws(Problem) -> SessionCookie? {
        let nodes = self.chat.directory.registry
        // While the cluster is upgraded, the next request may go to a node that knows whole tokens only, or no cookies of others.
        guard try call.flag("cookie"), nodes.activeVersion >= (NodeOrigins(nodes).all.count < 2 ? .second : .third),
            let cookie = try self.cookie(of: call), cookie.isTaken(call.request, cluster: try self.clusterLabel())
        else { return nil }
        return cookie
    }

    private func cookie(of call: RestCall) throws(Problem) -> SessionCookie? {
        SessionCookie(
            call.request, NodeOrigins(self.chat.directory.registry), cluster: try self.clusterLabel())
    }

    /// What the names of this cluster's cookies have in them.
    func clusterLabel() throws(Problem) -> String { String(try self.secrets().tokenKeyID.prefix(8)) }

    private func claim(of token: String, _ call: RestCall) throws -> RefreshClaim? {
        let tokens = RefreshTokens(try self.secrets())
        if let claim = tokens.claim(of: token) { return claim }
        return try self.cookie(of: call)?.join(token, call.request).lazy.compactMap { tokens.claim(of: $0) }.first
    }

    // MARK: Refresh

    /// The session's shard decides: the current generation is rotated, the one before it gets the same successor
    /// for ten seconds, anything older ends the session.
    private func refresh(_ call: RestCall) async throws -> RestAnswer {
        let cookie = try self.sessionCookie(call)
        let request = try RefreshRequest(try await call.object())
        guard let claim = try self.claim(of: request.refreshToken, call) else { throw Problem(.invalidRefreshToken) }
        let command = RotateSession(claim.user, claim.session, generation: claim.generation)
        let session = try await Self.refusalsAsInvalidToken { try await self.perform(command) }
        let (user, profile) = try await Self.refusalsAsInvalidToken { try await self.profile(of: claim.user) }
        guard user.deactivatedAt == nil else { throw Problem(.userDeactivated) }
        return try await self.tokens(for: session, of: user, profile, cookie, status: .ok)
    }

    private static func refusalsAsInvalidToken<Value>(_ body: () async throws -> Value) async throws -> Value {
        do {
            return try await body()
        } catch let problem as Problem {
            switch problem.code {
            case .notFound, .sessionEnded, .invalid, .forbidden, .aborted: throw Problem(.invalidRefreshToken)
            default: throw problem
            }
        }
    }

    // MARK: Logout

    private func logout(_ call: RestCall) async throws -> RestAnswer {
        let actor = try call.actor
        var fields = FieldReader(try await RestBody.optionalObject(call.request))
        let token = fields.optionalString("refresh_token")
        if let problem = fields.problem { throw problem }
        var sessions: Set<SessionID> = [actor.session]
        if let token, let claim = try self.claim(of: token, call), claim.user == actor.user {
            sessions.insert(claim.session)
        }
        for session in sessions { try await self.end(session, of: actor.user) }
        var answer = RestAnswer.noContent
        answer.headers[.setCookie] = try self.cookie(of: call)?.removal(call.request)
        return answer
    }

    /// Its access tokens are refused on every node afterwards: the answer waits for the directory.
    private func end(_ session: SessionID, of user: UserID) async throws {
        do {
            try await self.performRepeatedly(EndSession(user, session))
        } catch let problem as Problem where [.notFound, .sessionEnded].contains(problem.code) {
            // It has ended already, which is what is wanted.
        }
    }

    // MARK: Introspect

    /// RFC 7662. A token that is not good, of whatever kind, is `{"active":false}` and nothing else.
    private func introspect(_ call: RestCall) async throws -> RestAnswer {
        var fields = FieldReader(try await RestBody.formOrObject(call.request))
        let token = fields.string("token")
        if let problem = fields.problem { throw problem }
        guard let token, case .success(let found) = await self.authenticator.authenticate(token: token) else {
            return .json { writer in
                writer.beginObject()
                writer.field("active", false)
                writer.endObject()
            }
        }
        return .json { writer in
            writer.beginObject()
            writer.field("active", true)
            writer.field("sub", found.actor.user)
            writer.field("scope", found.actor.role.name)
            writer.field("sid", found.actor.session)
            writer.field("token_type", "Bearer")
            writer.field("iss", "roost")
            writer.field("aud", "roost")
            writer.field("iat", found.issuedAt.milliseconds / 1_000)
            writer.field("exp", found.expiresAt.milliseconds / 1_000)
            writer.endObject()
        }
    }
}
extension Problem {
    init(_ error: PasswordError) {
        switch error {
        case .overloaded: self.init(.overloaded, retryAfterSeconds: 5)
        case .tooLong: self.init([FieldError(field: "password", detail: "must have at most 1024 bytes")])
        case .failed: self.init(.internal)
        }
    }
}
