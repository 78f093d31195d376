import ChatMachine
import ChatModel
import ChatService
import ClusterModel
import JSON
import Logging
import SignOn
import UseCases

extension SCIMServer: AccountProvisioning {
    package func user(for identity: VerifiedIdentity, _ logger: Logger) async throws -> ProvisionedUser? {
        let lostProvider = self.actions.chat.directory.accounts.scimActivity.lostProvider
        guard try await self.actions.answer(GetSCIMToken()).map(\.provider) ?? lostProvider == identity.provider,
            let provider = self.providers.first(where: { $0.name == identity.provider }),
            let resource = try await SCIMMatcher(self.actions, provider).user(for: identity, logger)
        else { return nil }
        return ProvisionedUser(account: resource.id.user, isActive: try resource.document()["active"] != .bool(false))
    }

    /// Groups that are no longer kept current give way to the provider's claim. A token that was lost is an outage
    /// instead, which must not demote the administrators who can replace it.
    package func roleReport(of user: UserID, besideClaim: Bool) async throws -> RoleReport? {
        let token = try await self.actions.answer(GetSCIMToken())
        guard let provider = self.providers.first(where: { $0.name == token?.provider }), provider.roles != nil else {
            let isOutage = token == nil && self.actions.chat.directory.accounts.scimActivity.isTokenLost
            return besideClaim && !isOutage ? RoleReport(.scim, nil) : nil
        }
        // A provider that sends no groups through SCIM says nothing with their absence.
        if !besideClaim, try await self.actions.answer(FindSCIMResources(.group, withLinks: false)).total == 0 {
            return nil
        }
        let entry = try await self.actions.answer(FindSCIMResources(.user, id: SCIMID(user))).entries.first
        let roles = provider.groupRoles
        return entry.map { RoleReport(.scim, $0.links.compactMap { roles.role(of: $0.name.lowercased()) }.max()) }
    }

    /// Without a token it is unknown which provider SCIM belongs to, and the next token may name any.
    package func manages(_ identity: IdentityKey, of user: UserID) async throws -> Bool {
        let token = try await self.actions.answer(GetSCIMToken())
        guard token == nil || token?.provider == identity.provider else { return false }
        let note = self.actions.chat.directory.accounts.notes(of: user).first { $0.provider == identity.provider }
        for id in [SCIMID(user), note?.scimUser].compactMap(\.self) {
            if try await self.actions.scimUser(id: id) != nil { return true }
        }
        return try await self.actions.scimUser(withSubject: identity.subject) != nil
    }

    /// Whether SCIM would lose the account with this identity, because the person's SCIM user has another account.
    package func reachesOnly(through identity: IdentityKey, _ user: UserID) async throws -> Bool {
        guard try await self.actions.scimUser(id: SCIMID(user)) == nil else { return false }
        return try await self.manages(identity, of: user)
    }
}
