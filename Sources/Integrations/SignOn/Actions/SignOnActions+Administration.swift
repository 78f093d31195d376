import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel
import Logging
import UseCases

// An administrator links and unlinks the identities of other people.

extension SignOnActions {
    package func assign(_ identity: IdentityKey, to user: UserID, by actor: Principal) async throws {
        try self.actions.requireFifthVersion(to: "link an identity")
        _ = try await self.actions.otherPerson(user, than: actor)
        guard self.providers[identity.provider] != nil else {
            throw Problem(.notFound, detail: "No provider has this name.")
        }
        do {
            try await self.actions.performRepeatedly(AssignIdentity(identity, to: user, by: actor))
        } catch let problem as Problem {
            switch problem.code {
            case .alreadyExists:
                let owner = try await self.actions.answer(FindIdentities.withIdentity(identity)).first?.user
                guard let name = owner.flatMap({ self.actions.chat.directory.accounts[$0]?.username }) else {
                    throw Problem(.identityTaken)
                }
                throw Problem(.identityTaken, detail: "This identity is linked to @\(name). Unlink it there first.")
            case .conflict:
                throw Problem(.conflict, detail: "The account has another identity at this provider. Unlink it first.")
            case .userDeactivated: throw Problem(.conflict, detail: "The account is deactivated. Reactivate it first.")
            default: throw problem
            }
        }
    }

    /// Also ends the sessions that came through the provider, which need not be configured any more.
    package func removeIdentity(at name: String, from user: UserID, by actor: Principal, _ logger: Logger) async throws
    {
        try self.actions.requireFifthVersion(to: "unlink an identity")
        _ = try await self.actions.otherPerson(user, than: actor)
        guard try await self.identities(of: user).contains(where: { $0.key.provider == name }) else {
            throw Problem(.notFound, detail: "The account has no identity at this provider.")
        }
        // Before, so that a request that is cut off leaves a link to remove again. After, for a sign-in in between.
        try await self.endSessions(of: user, through: name)
        try await self.actions.awaitRevocations(of: user)
        try await self.endAssumedRole(of: user, at: name, logger)
        try await self.actions.restrictingBots(of: [user]) {
            try await self.actions.performRepeatedly(RemoveIdentity(name, from: user, by: actor))
        }
        try await self.endSessions(of: user, through: name)
        try await self.actions.awaitRevocations(of: user)
    }

    /// A session does not record whether LDAP or Roost checked its password, so unlinking LDAP ends both kinds.
    func endSessions(of user: UserID, through name: String) async throws {
        try await self.endSessions(of: user, with: SessionHandle.provider(name, of: user), keeping: nil)
        guard !(self.providers[name] is any RedirectProvider) else { return }
        let sessions = try await self.actions.answer(ListSessions(user)).map(\.session.id)
        let redirected = try await self.actions.answer(ListProviderSessions(user)).map(\.session)
        for session in sessions where !redirected.contains(session) {
            try await self.actions.performRepeatedly(EndSession(user, session))
        }
    }

    /// A ticket lives for a minute. This ends the session of one that was issued before its identity was unlinked.
    func confirmLink(of grant: SessionGrant, at name: String, with signIn: SignInActions, _ logger: Logger) async throws
    {
        guard try await !self.identities(of: grant.user.id).contains(where: { $0.key.provider == name }) else { return }
        try await signIn.signOut(grant.session, of: grant.user.id)
        throw self.problem(.invalid("the identity was unlinked after the ticket was issued"), at: name, logger)
    }
}
