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
    /// The same code for each retry with `key`. It changes with data version 6, so that a script that uses its keys again
    /// does not bring back a code that is in the audit log.
    package func newInviteCode(by user: UserID, key: String?) throws -> InviteID {
        let suffix: String = self.usesPublicInviteIDs ? "\n6" : ""
        return try self.newID(by: user, key: key.map { $0 + suffix })
    }

    private var usesPublicInviteIDs: Bool { self.chat.directory.registry.activeVersion >= .sixth }

    package func createInvite(
        _ id: InviteID, _ request: InviteRequest, for recipient: InviteRecipient?, by actor: Principal
    ) async throws -> (invite: InviteRecord, mail: InviteMail?, terms: InviteTerms) {
        // Only administrators may learn which addresses have an account.
        if let recipient, recipient.refusesTaken, actor.role == .admin,
            try await self.user(withVerifiedAddress: recipient.address) != nil
        {
            throw Problem(.emailTaken)
        }
        let role = try await self.invitedRole(request.role, by: actor)
        let terms = InviteTerms(of: id, channels: request.channels, accountDays: request.accountDays)
        try await self.check(terms, for: role, by: actor)
        let now = self.now()
        let invite = InviteRecord(
            id: id, role: role, usesMax: request.usesMax, uses: 0,
            expiresAt: now.advanced(byMilliseconds: request.expiresInSeconds * 1_000), createdBy: actor.user,
            createdAt: now)
        let (create, tooLate) = (CreateInvite(invite, by: actor), FieldError.outsideOfTime("expires_in", daysMax: 366))
        let created =
            terms.isEmpty
            ? try await self.performRepeatedly(create, onInvalid: tooLate)
            : try await self.performRepeatedly(CreateInviteWithTerms(create, terms), onInvalid: tooLate)
        guard let recipient else { return (created, nil, terms) }
        try await self.performRepeatedly(
            MailInvite(created.id, to: recipient.address, language: recipient.language, by: actor))
        let mail = InviteMail(invite: created.id, address: recipient.address, language: recipient.language)
        return (created, mail, terms)
    }

    /// - Parameter id: the code or the public id.
    package func revokeInvite(_ id: InviteID, by actor: Principal) async throws {
        var invite: InviteID = id
        if id.isPublic, !self.usesPublicInviteIDs {
            // The directory knows only codes yet. It still decides whether the actor may revoke this one.
            let other: UserID? = actor.role == .admin ? nil : self.chat.directory.accounts.anyAdministrator?.id
            let reader: Principal = other.map { Principal($0, as: .admin) } ?? actor
            let invites: [InviteRecord] = try await self.answer(ListInvites(by: reader))
            invite = invites.first(where: { $0.id.publicID == id })?.id ?? id
        }
        try await self.performRepeatedly(RevokeInvite(invite, by: actor))
    }

    /// The codes in these entries whose invites have ended, or are the actor's own. Call it after reading the entries.
    package func visibleInviteCodes(in entries: [AuditEntry], by actor: Principal, _ consistency: Consistency)
        async throws -> Set<InviteID>
    {
        let codes: [InviteID] = entries.compactMap(\.note.invite).filter { !$0.isPublic }
        guard !codes.isEmpty else { return [] }
        let open: [InviteRecord] = try await self.answer(ListInvites(by: actor), consistency)
        return Set(codes).subtracting(open.filter { $0.createdBy != actor.user }.map(\.id))
    }

    /// The actor with the role that the directory has now, or the refusal for someone who may not invite.
    package func inviter(_ actor: Principal) async throws -> Principal {
        let account = try await self.account(actor.user)
        let workspace = try await self.answer(GetWorkspace())
        guard account.deactivatedAt == nil, workspace.allows(account.role, toInvite: .guest) else {
            throw Problem(workspace.inviteRight, "manage invites")
        }
        return Principal(user: actor.user, role: account.role, session: actor.session)
    }

    private func check(_ terms: InviteTerms, for role: Role, by actor: Principal) async throws {
        guard !terms.isEmpty else { return }
        guard self.hasFifthVersion else { throw Problem(.unsupportedVersion) }
        guard terms.accountDays == nil || role == .guest else {
            throw Problem([FieldError(field: "account_days", .requiresField("needs the role 'guest'"))])
        }
        let views = try await self.channels(terms.channels, viewer: actor, .linearizable)
        guard views.count(where: { $0.access(of: actor).allows(.add) }) == terms.channels.count else {
            let violation = Violation.invalidReference("must contain only channels to which you can add people")
            throw Problem([FieldError(field: "channel_ids", violation)])
        }
    }

    package func terms(of invites: [InviteID], _ consistency: Consistency = .linearizable) async throws -> [InviteTerms]
    {
        guard !invites.isEmpty, self.hasFifthVersion else { return [] }
        return try await self.answer(GetInviteTerms(invites), consistency)
    }

    /// Whoever made an invite knows its link. So only an administrator's, who may vouch anyway, verifies an address.
    func verifiesAddress(_ invite: InviteID?) async throws -> Bool {
        guard let invite, let record = try await self.answer(CheckInvite(invite)).first else { return false }
        return try await self.account(record.createdBy).role == .admin
    }

    /// The role of a new invite. A sign-up needs a password, so an invite for a role without one could not work.
    private func invitedRole(_ named: Role?, by actor: Principal) async throws -> Role {
        let workspace = try await self.answer(GetWorkspace())
        let role = named ?? workspace.defaultRole
        guard workspace.allows(actor.role, toInvite: role) else { throw Problem(.admins, "invite with this role") }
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
