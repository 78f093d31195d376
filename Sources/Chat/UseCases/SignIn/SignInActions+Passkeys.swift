import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel
import Identity

extension SignInActions {
    /// A passkey verifies its user, so it replaces both the password and the code.
    ///
    /// - Parameter directories: the LDAP providers. `password_login` also closes passkeys, except to their people, who
    ///   may need one as a second factor, and whom a sync locks out.
    package func signIn(
        with assertion: PasskeyAssertion, at party: RelyingParty, directories: [String] = [], from client: SignInClient
    ) async throws -> SessionGrant {
        func refusal(_ reason: String) -> Problem {
            Problem(.invalidCredentials, detail: "The passkey was refused: \(reason).")
        }
        let unknown = refusal("it is not registered here, or its signature is wrong")
        let verified: (challenge: PasskeyChallenge, counter: UInt32)
        do throws(PasskeyFailure) {
            verified = try party.verify(assertion, at: self.actions.now())
        } catch {
            throw refusal(error.reason)
        }
        guard let id = assertion.user else { throw refusal("its user handle is missing or unknown") }
        do {
            let factors = try await self.actions.answer(GetSecondFactors(id))
            guard let passkey = factors.passkeys.first(where: { $0.credentialID == assertion.credentialID }),
                party.isSigned(assertion, by: passkey)
            else { throw unknown }
            guard !factors.hasSpent(verified.challenge) else { throw Problem(Refusal.challengeSpent) }
            let user = try await self.actions.user(id)
            if !self.isLinked(id, toAnyOf: directories) {
                guard self.allowsPassword(of: user) else { throw Problem(.passwordLoginDisabled) }
                guard try await self.actions.hasPassword(id) else { throw Self.providerOnly }
            }
            return try await self.startSession(
                for: user, from: client,
                showing: .passkey(.passkey(passkey.id, counter: verified.counter, verified.challenge)))
        } catch let problem as Problem where problem == Problem(Refusal.challengeSpent) {
            throw refusal("the challenge was already used")
        } catch let problem as Problem where problem.code == .conflict {
            throw refusal("its signature counter did not increase, so the authenticator may have been cloned")
        } catch let problem as Problem where problem.code == .notFound {
            throw unknown
        }
    }

    /// A passkey would let a person in after their OIDC or SAML provider has removed them.
    private static let providerOnly = Problem(
        .forbidden, detail: "Your account signs in only through its provider, so it cannot use a passkey.")

    private func isLinked(_ user: UserID, toAnyOf providers: [String]) -> Bool {
        self.actions.chat.directory.accounts.identities(of: user).contains { providers.contains($0.key.provider) }
    }

    /// Returns a challenge for `addPasskey`, and the passkeys that the authenticator must not duplicate.
    package func beginPasskey(
        at party: RelyingParty, directories: [String] = [], by actor: Principal, password: String?,
        from client: SignInClient
    ) async throws -> (challenge: String, existing: [Passkey]) {
        let passkeys = try await self.changeableFactors(of: actor).passkeys
        if !self.isLinked(actor.user, toAnyOf: directories) {
            guard try await self.actions.hasPassword(actor.user) else { throw Self.providerOnly }
        }
        guard passkeys.count < SecondFactors.passkeysMax else { throw Problem(ProblemCode.quota) }
        try await self.confirmIdentity(of: actor, password: password, from: client)
        return (party.challenges.issue(for: .registration(actor.session), at: self.actions.now()), passkeys)
    }

    /// The challenge shows that this session passed `beginPasskey`.
    ///
    /// - Returns: recovery codes too, if this is the account's first second factor.
    package func addPasskey(
        _ request: NewPasskeyRequest, at party: RelyingParty, by actor: Principal
    ) async throws -> (passkey: Passkey, recoveryCodes: [String]?) {
        let now = self.actions.now()
        let registration: RelyingParty.Registration
        do throws(PasskeyFailure) {
            registration = try party.verify(request.attestation, in: actor.session, at: now)
        } catch {
            throw Problem([FieldError(field: "credential", .refusedPasskey(error.reason))])
        }
        let passkey = Passkey(
            id: self.actions.newID(), name: request.name, credentialID: registration.credentialID,
            publicKey: registration.publicKey, counter: registration.counter, createdAt: now)
        let codes = try await self.changeableFactors(of: actor).isEnrolled ? nil : RecoveryCodes(for: actor.user)
        try await self.change(
            .addPasskey(passkey, registration.challenge, recoveryCodes: codes?.hashes ?? []), by: actor)
        return (passkey, codes?.texts)
    }

    package func removePasskey(
        _ id: PasskeyID, by actor: Principal, password: String?, from client: SignInClient
    ) async throws {
        guard try await self.changeableFactors(of: actor).passkeys.contains(where: { $0.id == id }) else {
            throw Problem(ProblemCode.notFound)
        }
        try await self.confirmIdentity(of: actor, password: password, from: client)
        try await self.change(.removePasskey(id), by: actor)
    }
}
