import ChatMachine
import ChatModel
import ChatService
import ClusterModel

extension ChatActions {
    /// The account as it is in the directory, for rights that must not be a moment old.
    package func account(_ user: UserID) async throws -> AccountRecord {
        try await self.answer(GetAccount(user))
    }

    /// The record without its hash, and what a profile holds beside it.
    package func profile(
        of user: UserID, _ consistency: Consistency = .linearizable
    ) async throws -> (UserRecord, ProfileExtra) {
        let (record, profile) = try await self.answer(GetProfile(user), consistency)
        return (record, profile)
    }

    /// For lists of people. One user's stopped shard must not hide everybody's name, so a surviving replica answers then.
    package func listedProfile(of user: UserID, _ consistency: Consistency) async throws -> (UserRecord, ProfileExtra) {
        do {
            return try await self.profile(of: user, consistency)
        } catch ServiceError.unavailable where consistency != .local {
            return try await self.profile(of: user, .local)
        }
    }

    /// A person with the standing that the directory gives it.
    package func person(
        of account: AccountRecord, _ consistency: Consistency = .linearizable
    ) async throws -> (user: UserRecord, profile: ProfileExtra) {
        var (user, profile) = try await self.listedProfile(of: account.id, consistency)
        user.username = account.username
        user.role = account.role
        user.deactivatedAt = account.deactivatedAt
        return (user, profile)
    }

    /// What this node's copy of the directory says of an account beside its standing; nil for people.
    package func bot(_ user: UserID) -> BotRecord? { self.chat.directory.accounts.bot(user) }

    /// For user objects in lists. This node's copy of the directory can be a moment old.
    package func hasSecondFactor(_ user: UserID) -> Bool { self.chat.directory.accounts.hasSecondFactor(user) }

    /// The directory forgets a revoked session long before an access key expires, so this also asks the user's shard.
    package func isSignedIn(_ actor: Principal) async throws -> Bool {
        let directory = self.chat.directory
        guard !directory.accounts.haveEnded(actor.user, actor.session),
            !directory.revokedSessions.contains(actor.session)
        else { return false }
        // No shard stores a bot's session.
        if actor.isBot { return true }
        // Nor that of a provider's token, whose revocation outlasts an access key.
        if actor.session.isOfProviderToken { return true }
        // A local replica answers without a majority, but may not have a new session yet.
        for consistency in [Consistency.local, .linearizable] {
            do throws(ServiceError) {
                _ = try await self.chat.answer(GetSession(actor.user, actor.session), consistency: consistency)
                return true
            } catch .refused(.sessionEnded) {
                continue
            }
        }
        return false
    }
}
