import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel

/// Whom an invite is mailed to.
package struct InviteRecipient: Sendable {
    let address: String
    let language: String
    /// Whether to refuse an address that a user has already verified.
    let refusesTaken: Bool

    package init(_ address: MailAddress, language: String, refusesTaken: Bool) {
        self.address = address.description
        self.language = language
        self.refusesTaken = refusesTaken
    }
}

extension ChatActions {
    package func createInvite(
        _ id: InviteID, _ request: InviteRequest, for recipient: InviteRecipient?, by actor: Principal
    ) async throws -> (invite: InviteRecord, mail: InviteMail?) {
        if let recipient, recipient.refusesTaken, try await self.user(withVerifiedAddress: recipient.address) != nil {
            throw Problem(.emailTaken)
        }
        let role = try await self.invitedRole(request.role)
        let now = self.now()
        let invite = InviteRecord(
            id: id, role: role, usesMax: request.usesMax, uses: 0,
            expiresAt: now.advanced(byMilliseconds: request.expiresInSeconds * 1_000), createdBy: actor.user,
            createdAt: now)
        let created = try await self.performRepeatedly(
            CreateInvite(invite, by: actor), onInvalid: .outsideOfTime("expires_in", daysMax: 366))
        guard let recipient else { return (created, nil) }
        try await self.performRepeatedly(
            MailInvite(created.id, to: recipient.address, language: recipient.language, by: actor))
        return (created, InviteMail(invite: created.id, address: recipient.address, language: recipient.language))
    }

    /// The role of a new invite. A sign-up needs a password, so an invite for a role without one could not work.
    private func invitedRole(_ named: Role?) async throws -> Role {
        let workspace = try await self.answer(GetWorkspace())
        let role = named ?? workspace.defaultRole
        guard workspace.passwordLogin.allows(role) else {
            throw Problem(
                .passwordLoginDisabled,
                detail: "An invite makes an account with a password, and password_login allows none for a "
                    + "\(role.name). Let this person sign in through a provider, or change password_login.")
        }
        return role
    }

    /// The invite, if a sign-up with it would be accepted now. No use is counted.
    package func checkInvite(_ id: InviteID) async throws -> InviteRecord {
        guard self.hasFourthVersion else { throw Problem(.unsupportedVersion) }
        // The directory's clock stands still while its log is idle.
        guard let invite = try await self.answer(CheckInvite(id)).first, invite.expiresAt > self.now() else {
            throw Problem(.inviteInvalid)
        }
        guard self.chat.directory.workspace.passwordLogin.allows(invite.role) else {
            throw Problem(.passwordLoginDisabled)
        }
        return invite
    }
}
