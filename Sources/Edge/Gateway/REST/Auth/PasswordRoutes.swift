import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel
import HTTPTypes
import Hummingbird
import Identity

// Another password: by the person who knows the present one, or by an administrator for somebody who forgot it.

extension RestService {
    var passwordRoutes: [RestRoute] {
        [
            RestRoute(.put, "/v1/users/me/password", .bearer, doc: .changePassword) {
                try await self.changePassword($0)
            },
            RestRoute(.put, "/v1/admin/users/:id/password", .admin, doc: .resetPassword) {
                try await self.resetPassword($0)
            },
        ]
    }

    /// The session that asks goes on; all others end.
    private func changePassword(_ call: RestCall) async throws -> RestAnswer {
        let actor = try call.actor
        let request = try PasswordRequest(try await call.object())
        let name = try await self.answer(GetUser(actor.user)).username
        // Wrong ones count as at signing in: whoever has somebody's session must not find the password by trying.
        let (user, isRight) = try await self.authenticate(name, request.currentPassword, call)
        guard let user, isRight else {
            throw Problem([FieldError(field: "current_password", detail: "is not your password")])
        }
        let command = ChangePassword(
            actor.user, to: try await self.hash(request.newPassword), replacing: user.passwordHash,
            keeping: actor.session)
        do {
            try await self.performRepeatedly(command)
        } catch let problem as Problem where problem.code == .conflict {
            throw Problem(.conflict, detail: "The password was changed elsewhere at the same time.")
        }
        return .noContent
    }

    /// Signs the person out everywhere, and is written into the audit log first.
    private func resetPassword(_ call: RestCall) async throws -> RestAnswer {
        let actor = try call.actor
        let request = try PasswordResetRequest(try await call.object())
        let account = try await self.account(try call.pathID())
        guard self.bot(account.id) == nil else { throw Problem(.forbidden, detail: "A bot has no password.") }
        let hash = try await self.hash(request.newPassword)
        try await self.performRepeatedly(
            RecordAudit(
                AuditNote(
                    actor: actor.user, action: "user.reset_password", target: account.id.description, details: [],
                    at: self.now())))
        try await self.performRepeatedly(
            ChangePassword(
                account.id, to: hash, replacing: nil, keeping: account.id == actor.user ? actor.session : nil))
        return .noContent
    }
}
