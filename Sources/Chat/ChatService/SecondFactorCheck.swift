import ChatMachine
import ChatModel
import ClusterModel

// The workspace's setting `second_factor`. Whatever accepts a person's token or session asks here.

extension DirectorySnapshot {
    /// Whether the workspace requires a second factor that, as far as this node knows, the session has not shown.
    package func lacksSecondFactor(_ actor: Principal) -> Bool {
        // A grant has a member's rights, but it reads what its person reads.
        let role = actor.session.isOfGrant ? self.accounts[actor.user]?.role ?? actor.role : actor.role
        guard self.workspace.secondFactor.applies(to: role) else { return false }
        let isBot = actor.isBot
        return !isBot && !self.accounts.isVerified(actor.session, of: actor.user)
            && !self.accounts.isFromProvider(actor.session, of: actor.user)
    }
}

extension ChatService {
    /// Whether the session must be refused with `second_factor_required`.
    ///
    /// A session that passes costs no query. Before a refusal the user's shard is asked, because this node's copy may not
    /// have a sign-in or enrolment of a moment ago.
    package func lacksSecondFactor(_ actor: Principal) async throws(ServiceError) -> Bool {
        guard self.directory.lacksSecondFactor(actor) else { return false }
        if try await self.secondFactors(of: actor.user).verifiedSessions.contains(actor.session) { return false }
        return try await !self.answer(ListProviderSessions(actor.user)).contains { $0.session == actor.session }
    }

    /// Before data version 4 nobody has any, and older nodes do not know the query.
    package func secondFactors(
        of user: UserID, consistency: Consistency = .linearizable
    ) async throws(ServiceError) -> SecondFactors {
        guard self.directory.registry.activeVersion >= .fourth else { return SecondFactors() }
        return try await self.answer(GetSecondFactors(user), consistency: consistency)
    }
}
