import ChatModel
import ClusterModel

// Addresses in the directory: who has verified each, and which invites are for one.

struct AddressBook: Sendable, Equatable {
    var claims: [AddressKey: AddressClaim] = [:]
    private(set) var invites: [InviteID: InviteMail] = [:]
    /// Follows from `invites`.
    private(set) var waitingInvites: Set<InviteID> = []

    mutating func set(_ mail: InviteMail?, for invite: InviteID) {
        self.invites[invite] = mail
        if mail?.state == .waiting { self.waitingInvites.insert(invite) } else { self.waitingInvites.remove(invite) }
    }
}

/// All that the directory's leader needs to write an invite's mail.
package struct InviteMailWork: Sendable {
    package let invite: InviteRecord
    package let mail: InviteMail
    /// False once the invite is used up, or its creator may no longer create it.
    package let isUsable: Bool
}

extension ShardMachine {
    // MARK: Verified addresses

    mutating func claimAddress(_ request: ClaimAddress, _ effects: inout ApplyEffects) throws(Refusal) {
        let claim = request.claim
        guard self.account(claim.user) != nil else { throw .notFound }
        if let held = self.directory.addresses.claims[request.address] {
            guard held.user == claim.user || held == request.replaced else { throw .nameTaken }
            guard held.user != claim.user || held.epoch <= claim.epoch else { throw .conflict }
        }
        self.directory.addresses.claims[request.address] = claim
        self.record(.put(kind: .addressClaim, key: request.address.bytes, value: claim.encoded), &effects)
    }

    /// A claim of a later epoch stays: the user has returned to the address meanwhile.
    mutating func releaseAddress(_ address: AddressKey, of user: UserID, epoch: UInt64, _ effects: inout ApplyEffects) {
        guard let held = self.directory.addresses.claims[address], held.user == user, held.epoch <= epoch else {
            return
        }
        self.directory.addresses.claims[address] = nil
        self.record(.delete(kind: .addressClaim, key: address.bytes), &effects)
    }

    // MARK: Invites

    package var waitingInviteMails: Set<InviteID> { self.directory.addresses.waitingInvites }

    /// - Returns: nil if no mail waits for the invite.
    package func mailWork(of invite: InviteID) -> InviteMailWork? {
        guard let record = self.directory.invites[invite], let mail = self.directory.addresses.invites[invite],
            mail.state == .waiting
        else { return nil }
        return InviteMailWork(
            invite: record, mail: mail, isUsable: record.uses < record.usesMax && self.isBacked(record))
    }

    mutating func mailInvite(_ request: MailInvite, _ effects: inout ApplyEffects) throws(Refusal) {
        let isVisible = try self.inviteFilter(for: request.actor)
        guard let invite = self.directory.invites[request.invite], isVisible(invite) else { throw .notFound }
        if let known = self.directory.addresses.invites[invite.id] {
            guard known.address.utf8.elementsEqual(request.address.utf8) else { throw .alreadyExists }
            return
        }
        guard invite.usesMax == 1, invite.uses == 0 else { throw .invalid }
        self.put(InviteMail(invite: invite.id, address: request.address, language: request.language), &effects)
        self.timers.insert(.inviteMailEnd, RecordKey.of(invite.id), due: invite.expiresAt)
    }

    mutating func inviteMailEnded(_ invite: InviteID, _ outcome: MailReport.Outcome, _ effects: inout ApplyEffects) {
        guard var mail = self.directory.addresses.invites[invite], mail.state == .waiting else { return }
        switch outcome {
        case .sent: mail.state = .sent
        case .dropped: mail.state = .failed
        case .retry(let attempts): mail.attempts = attempts
        }
        self.put(mail, &effects)
    }

    mutating func inviteMailExpired(_ key: [UInt8], _ effects: inout ApplyEffects) {
        if let invite: InviteID = RecordKey.id(key) { self.dropMail(of: invite, &effects) }
    }

    /// An address is personal data, so it is kept only until its invite is used, revoked or expired.
    mutating func dropMail(of invite: InviteID, _ effects: inout ApplyEffects) {
        guard self.directory.addresses.invites[invite] != nil, let record = self.directory.invites[invite] else {
            return
        }
        self.timers.remove(.inviteMailEnd, RecordKey.of(invite), due: record.expiresAt)
        self.directory.addresses.set(nil, for: invite)
        self.record(.delete(kind: .inviteMail, key: RecordKey.of(invite)), &effects)
    }

    private mutating func put(_ mail: InviteMail, _ effects: inout ApplyEffects) {
        self.directory.addresses.set(mail, for: mail.invite)
        self.record(.put(kind: .inviteMail, key: RecordKey.of(mail.invite), value: mail.encoded), &effects)
    }

    /// - Returns: false for a key that does not fit the record, or whose invite is not there.
    mutating func restoreInviteMail(_ key: [UInt8], _ value: [UInt8]) throws(WireError) -> Bool {
        let mail = try InviteMail(encoded: value)
        guard let invite = self.directory.invites[mail.invite] else { return false }
        self.directory.addresses.set(mail, for: mail.invite)
        self.timers.insert(.inviteMailEnd, key, due: invite.expiresAt)
        return key == RecordKey.of(mail.invite)
    }
}
