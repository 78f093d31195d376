import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel
import Identity
import JSON

// Verified addresses, and the links that mails carry.

extension ChatActions {
    private static let claimAttempts = 4

    /// The user who has verified `address`. An unverified address identifies nobody.
    package func user(withVerifiedAddress address: String) async throws -> UserID? {
        let key = AddressKey(address)
        guard self.hasFourthVersion, key.isWellFormed, let claim = try await self.answer(GetAddressClaim(key)) else {
            return nil
        }
        let account = try await self.answer(GetMailAccount(claim.user))
        return account.isVerified && account.address.map { AddressKey($0) } == key ? claim.user : nil
    }

    /// Redeems the link of a verification mail.
    package func confirmAddress(token: String) async throws {
        let (link, account) = try await self.open(token, for: .verify)
        guard !account.isVerified else { throw Problem(.linkInvalid) }
        try await self.verifyAddress(of: link.user, account)
    }

    /// Marks the account's address as verified. The caller has proof that the user controls it.
    ///
    /// The directory reserves the address, then the user's shard confirms it. Whoever finds another user's reservation
    /// completes it or learns that it is void, so a request that was cut off between the two blocks nobody.
    package func verifyAddress(of user: UserID, _ account: MailAccount, language: MailLanguage? = nil) async throws {
        guard let address = account.address.map({ AddressKey($0) }) else { throw Problem(.linkInvalid) }
        let claim = AddressClaim(
            user: user, epoch: account.epoch, stamp: account.stamp, nonce: self.runtime.randomNumber(in: 1...UInt64.max)
        )
        for _ in 0..<Self.claimAttempts {
            let other = try await self.answer(GetAddressClaim(address)).flatMap { $0.user == user ? nil : $0 }
            if let other, try await self.holds(other, address) { throw Problem(.emailTaken) }
            do {
                try await self.performRepeatedly(ClaimAddress(address, claim, replacing: other))
                return try await self.performRepeatedly(
                    ConfirmAddress(address, claim, language: language?.rawValue ?? ""))
            } catch let problem as Problem where problem.code == .nameTaken {
                continue
            } catch let problem as Problem where [.conflict, .alreadyExists].contains(problem.code) {
                throw Problem(.linkInvalid)
            }
        }
        throw Problem(.emailTaken)
    }

    private func holds(_ claim: AddressClaim, _ address: AddressKey) async throws -> Bool {
        do {
            try await self.performRepeatedly(ConfirmAddress(address, claim, language: ""))
            return true
        } catch let problem as Problem where [.conflict, .alreadyExists].contains(problem.code) {
            return problem.code == .alreadyExists
        }
    }

    /// Queues a reset mail if `login` names an active account with a verified address, below its hourly limit.
    package func requestPasswordReset(login: String) async throws {
        guard let user = try await self.user(withLogin: login) else { return }
        let account = try await self.answer(GetMailAccount(user))
        // Anyone can ask, so a request that would be refused must not reach the log.
        guard account.isActive, account.isVerified, account.nextResetAt <= self.now() else { return }
        guard try await self.mayResetPassword(of: user) else { return }
        // A mailbox alone gives no first password to an account that SCIM manages. An administrator's link may.
        if try await !self.hasPassword(user),
            try await !self.answer(FindSCIMResources(.user, id: SCIMID(user), withLinks: false)).entries.isEmpty
        {
            return
        }
        do {
            try await self.performRepeatedly(
                RequestMail(
                    user, .reset, stamp: account.stamp, nonce: self.runtime.randomNumber(in: 1...UInt64.max),
                    language: ""))
        } catch let problem as Problem where [.conflict, .quota].contains(problem.code) {
            // Another request reached the limit, or changed the account, first.
        }
    }

    private func user(withLogin login: String) async throws -> UserID? {
        let folded = String(decoding: AddressKey(login).bytes.filter { $0 != 0x20 }, as: UTF8.self)
        guard !folded.utf8.contains(UInt8(ascii: "@")) else { return try await self.user(withVerifiedAddress: folded) }
        guard TextRule.username.complaint(about: folded) == nil,
            case .user(let user) = try await self.answer(GetNameOwner(UniqueName(kind: .user, name: folded)))
        else { return nil }
        return user
    }

    /// Redeems the unsubscribe link of a digest. It can be used more than once.
    package func unsubscribe(token: String) async throws {
        let (link, _) = try await self.open(token, for: .unsubscribe)
        guard try await self.answer(GetSettings(link.user)).wantsMail else { return }
        let notifications = JSONObject([.init(name: "mail", value: .bool(false))])
        _ = try await self.changeSettings(
            of: link.user, by: JSONObject([.init(name: "notifications", value: .object(notifications))]))
    }

    /// Throws what redeeming the link would throw if it is void. The link stays valid.
    package func checkLink(token: String, for purpose: MailLink.Purpose) async throws -> UserID {
        let (link, account) = try await self.open(token, for: purpose)
        if purpose == .verify, account.isVerified { throw Problem(.linkInvalid) }
        return link.user
    }

    /// Whoever has a reset link can take over its account, so they may know its name.
    package func accountToReset(_ user: UserID) async throws -> (username: String, hasPassword: Bool) {
        let record = try await self.answer(GetCredentials(user))
        return (record.username, !record.passwordHash.isEmpty)
    }

    /// Checks a link against its account. A command that uses it up must check the stamp again.
    func open(_ token: String, for purpose: MailLink.Purpose) async throws -> (MailLink, MailAccount) {
        try await self.requireCurrentDirectory()
        guard let link = MailLinks(try self.secrets()).link(of: token, for: purpose, at: self.now()) else {
            throw Problem(.linkInvalid)
        }
        let account = try await self.answer(GetMailAccount(link.user))
        // The user's shard learns of a deactivation shortly after the directory.
        guard account.isActive, self.chat.directory.accounts[link.user]?.deactivatedAt == nil,
            link.stamp == (purpose == .unsubscribe ? account.epoch : account.stamp)
        else { throw Problem(.linkInvalid) }
        if purpose == .reset, try await !self.mayResetPassword(of: link.user) { throw Problem(.linkInvalid) }
        if let issuer = link.issuer, try await self.linkIssuer(issuer.user) != issuer { throw Problem(.linkInvalid) }
        return (link, account)
    }

    /// The address that an invite was mailed to.
    func address(of invite: InviteID?) async throws -> String? {
        guard let invite, self.hasFourthVersion else { return nil }
        return try await self.answer(GetInviteMails([invite])).first?.address
    }
}
