import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel
import Logging

extension ChatActions {
    /// Ends every way into an account that a thief may have. The account is deactivated first and reactivated last, so
    /// a request that fails in between leaves the thief locked out, and can be repeated.
    ///
    /// - Parameter address: stays if the account still has it. Any other address is removed.
    package func secureAccount(
        _ user: UserID, keeping address: String?, by actor: Principal, _ logger: Logger,
        passwordHash: () async throws -> String, unlinkIdentities: () async throws -> Void
    ) async throws {
        guard self.hasSeventhVersion else { throw Problem(.unsupportedVersion) }
        _ = try await self.otherPerson(user, than: actor)
        let hash = try await passwordHash()
        try await self.audit("user.secure", of: user, by: actor)
        var deactivation = SetStanding(user, role: nil, isDeactivated: true, policy: .keep, by: actor)
        deactivation.removesHooks = true
        _ = try await self.performStandingChange(deactivation)
        try await self.finishing {
            for token in try await self.scriptTokens() where token.createdBy == user {
                try await self.revokeScriptToken(token.id, by: actor, logger)
            }
            // This waits until the user's shard refuses the thief, who could otherwise undo a step.
            try await self.reactivating(user) {
                try await self.resetPassword(of: user, by: actor) { hash }
                try await self.resetSecondFactors(of: user, by: actor)
                try await unlinkIdentities()
                guard try await self.answer(GetMailAccount(user)).address != address else { return }
                var patch = ProfilePatch()
                patch.email = .clear
                try await self.performRepeatedly(UpdateProfile(user, patch, by: actor))
            }
            _ = try await self.setStanding(of: user, role: nil, isDeactivated: false, policy: nil, by: actor)
        }
    }
}
