import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel

// What an administrator does for someone who is locked out. It is never their own account, or a stolen token would be
// enough to take that over.

extension ChatActions {
    /// Signs the person out everywhere.
    ///
    /// - Parameter hash: of the new password. It is slow, so it runs after the checks.
    package func resetPassword(of user: UserID, by actor: Principal, hash: () async throws -> String) async throws {
        let account = try await self.account(user)
        guard account.id != actor.user else {
            throw Problem(
                .forbidden,
                detail: "You cannot reset your own password. Use PUT /v1/users/me/password with the current one.")
        }
        guard self.bot(account.id) == nil else { throw Problem(.forbidden, detail: "A bot has no password.") }
        let hash = try await hash()
        try await self.audit("user.reset_password", of: account.id, by: actor)
        try await self.performRepeatedly(ChangePassword(account.id, to: hash, replacing: nil, keeping: nil))
        try await self.awaitRevocations(of: account.id)
    }

    package func resetSecondFactors(of user: UserID, by actor: Principal) async throws {
        let account = try await self.account(user)
        guard account.id != actor.user else {
            throw Problem(
                .forbidden,
                detail: "You cannot reset your own second factor. Remove it in your settings, or ask another "
                    + "administrator.")
        }
        guard self.hasFourthVersion else { throw Problem(ProblemCode.unsupportedVersion) }
        try await self.audit("user.reset_second_factor", of: account.id, by: actor)
        try await self.performRepeatedly(ResetSecondFactors(account.id))
    }

    /// Call this before the change, so that none goes unrecorded.
    func audit(_ action: String, of user: UserID, by actor: Principal) async throws {
        try await self.performRepeatedly(
            RecordAudit(
                AuditNote(actor: actor.user, action: action, target: user.description, details: [], at: self.now())))
    }
}
