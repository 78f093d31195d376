import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel
import Identity
import Logging

/// What a new account needs, whoever makes it. The texts keep the rules of `TextRule`.
package struct NewAccount: Sendable {
    package let username: String
    package let displayName: String
    package var email: String?
    /// Made by `PasswordHasher`, before anything is held: a password may wait long for its turn.
    package let passwordHash: String
    package let invite: InviteID?
    /// That of the client, for mails to an account that has not chosen one.
    package var language: MailLanguage?
    package var setupCode: String?

    package init(username: String, displayName: String, email: String?, passwordHash: String, invite: InviteID?) {
        self.username = username
        self.displayName = displayName
        self.email = email
        self.passwordHash = passwordHash
        self.invite = invite
    }
}

extension ChatActions {
    /// A session lives this long after its last refresh.
    package static let sessionMilliseconds: Int64 = RefreshTokens.lifeMilliseconds

    /// Reserves the name in the directory, creates the user in its shard, confirms the name.
    ///
    /// Where a step's outcome stays unknown the name stays reserved, and the directory's leader decides it later.
    package func createAccount(_ new: NewAccount, _ logger: Logger) async throws -> UserRecord {
        try self.checkSetupCode(new.setupCode)
        let id: UserID = self.newID()
        let name = UniqueName(kind: .user, name: new.username)
        let role = try await self.performRepeatedly(
            ReserveAccount(name, id, displayName: new.displayName, invite: try await self.checked(new.invite)))
        // Only the directory knows who becomes an administrator, and it has said so just now.
        if let complaint = ReservedUsername.complaint(about: new.username, of: role) {
            try await self.performRepeatedly(ReleaseName(name, .user(id)))
            throw Problem([FieldError(field: "username", complaint)])
        }
        let record = UserRecord(
            id: id, username: new.username, displayName: new.displayName, email: new.email, role: role,
            passwordHash: new.passwordHash, createdAt: self.now())
        let user = try await self.open(record, name, logger)
        await self.awaitDefaultChannels(of: user, invite: new.invite, logger)
        return user
    }

    /// Call this before reserving an account that could become the first administrator.
    func checkSetupCode(_ given: String?) throws(Problem) {
        let directory = self.chat.directory
        // Without the secrets, this node cannot tell whether a code is required.
        guard directory.secrets != nil else { throw Problem(.notReady) }
        guard let code = SetupCode(requiredIn: directory) else { return }
        guard let given else {
            throw Problem(
                .setupCodeRequired,
                detail: "This server has had a workspace before. If its data was lost, restore the backup. To start a "
                    + "new workspace, sign up with the code from the file setup-code in a node's data directory.")
        }
        guard code.matches(given) else { throw Problem(.setupCodeRequired, detail: "The setup code is wrong.") }
    }

    /// Before the fourth version the directory accepts the invite of a former administrator. Such an invite is replaced
    /// by one that does not exist, so that the directory refuses it like any other.
    private func checked(_ invite: InviteID?) async throws -> InviteID? {
        let accounts = self.chat.directory.accounts
        guard let invite, !self.hasFourthVersion, let administrator = accounts.anyAdministrator else { return invite }
        let unknown = InviteID(high: 0, low: 0)
        let invites = try await self.answer(ListInvites(by: Principal(administrator.id, as: .admin)))
        guard let record = invites.first(where: { $0.id == invite }) else { return unknown }
        // A directory leader that runs an older program lists such invites too.
        let creator = try await self.answer(GetAccount(record.createdBy))
        return creator.role == .admin && creator.deactivatedAt == nil ? invite : unknown
    }

    /// The steps behind the reservation of the name.
    package func open(_ record: UserRecord, _ name: UniqueName, _ logger: Logger) async throws -> UserRecord {
        let user: UserRecord
        do {
            user = try await self.performRepeatedly(CreateUser(record))
        } catch let problem as Problem {
            await self.performBestEffort(ReleaseName(name, .user(record.id)), logger)
            throw problem
        }
        try await self.performRepeatedly(ConfirmName(name, .user(record.id)))
        return user
    }

    package func startSession(of user: UserID, _ detail: SessionDetail, proof: FactorProof? = nil) async throws
        -> SessionRecord
    {
        let start = StartSessionOn(self.newSession(of: user), detail)
        guard let proof else { return try await self.performRepeatedly(start) }
        return try await self.performRepeatedly(StartVerifiedSession(start, proof: proof))
    }

    func newSession(of user: UserID) -> SessionRecord {
        let now = self.now()
        return SessionRecord(
            id: self.newID(), user: user, generation: 1, rotatedAt: now, createdAt: now,
            expiresAt: now.advanced(byMilliseconds: Self.sessionMilliseconds))
    }
}
