import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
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

    /// For lists of people, in the order of `users`, with nil for an unknown id. One user's stopped shard must not hide
    /// everybody's name, so a surviving replica answers then.
    func listedProfiles(of users: [UserID], _ consistency: Consistency) async throws -> [GetProfile.Answer?] {
        var reads = ReadSet()
        let pending = users.map { reads.add(GetProfile($0)) }
        let results = await self.chat.results(of: reads, consistency: consistency)
        var found = [GetProfile.Answer?](repeating: nil, count: users.count)
        var stopped: [Int] = []
        for index in users.indices {
            switch results[pending[index]] {
            case .success(let person): found[index] = person
            case .failure(.refused(.notFound)): break
            case .failure(let error) where error.isShardUnavailable && consistency != .local: stopped.append(index)
            case .failure(.refused(let refusal)): throw Problem(refusal)
            case .failure(let error): throw error
            }
        }
        guard !stopped.isEmpty else { return found }
        for (index, person) in zip(stopped, try await self.listedProfiles(of: stopped.map { users[$0] }, .local)) {
            found[index] = person
        }
        return found
    }

    /// A person with the standing that the directory gives it.
    package func person(
        of account: AccountRecord, _ consistency: Consistency = .linearizable
    ) async throws -> (user: UserRecord, profile: ProfileExtra) {
        try await self.people(of: [account], consistency)[0]
    }

    /// What this node's copy of the directory says of an account beside its standing; nil for people.
    package func bot(_ user: UserID) -> BotRecord? { self.chat.directory.accounts.bot(user) }

    /// For user objects in lists. This node's copy of the directory can be a moment old.
    package func hasSecondFactor(_ user: UserID) -> Bool { self.chat.directory.accounts.hasSecondFactor(user) }

    /// nil for a guest, who must not learn of people outside their channels.
    package func hasNamesake(_ user: UserID, viewer: Principal) -> Bool? {
        viewer.role == .guest ? nil : self.chat.directory.accounts.hasNamesake(user)
    }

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
