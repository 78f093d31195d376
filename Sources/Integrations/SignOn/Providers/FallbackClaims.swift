import ClientProtocol

/// Where providers put names and addresses if they do not use the claims of `ClaimNames.standard`.
///
/// The id and the groups have no fallback: rights come only from claims that the settings name.
private struct FallbackClaims {
    var usernames: [String] = []
    var displayNames: [String] = []
    var givenNames: [String] = []
    var surnames: [String] = []
    var emails: [String] = []

    init(for type: ProviderType) {
        let microsoft = "http://schemas.xmlsoap.org/ws/2005/05/identity/claims/"
        switch type {
        case .oidc:
            self.usernames = ["upn", "unique_name", "winaccountname"]
            self.givenNames = ["given_name"]
            self.surnames = ["family_name"]
        case .saml:
            self.usernames = [
                "urn:oid:0.9.2342.19200300.100.1.1", microsoft + "upn",
                "http://schemas.microsoft.com/ws/2008/06/identity/claims/windowsaccountname", microsoft + "name",
            ]
            self.displayNames = [
                "urn:oid:2.16.840.1.113730.3.1.241", "http://schemas.microsoft.com/identity/claims/displayname",
                "http://schemas.xmlsoap.org/claims/CommonName",
            ]
            self.givenNames = ["givenName", "urn:oid:2.5.4.42", microsoft + "givenname"]
            self.surnames = ["sn", "urn:oid:2.5.4.4", microsoft + "surname"]
            self.emails = ["urn:oid:0.9.2342.19200300.100.1.3", microsoft + "emailaddress"]
        case .ldap: break
        }
    }
}

extension ProviderSettings {
    /// Whether `claims` has anything to derive a username from.
    package func findsName(in claims: Claims) -> Bool {
        let fallback = FallbackClaims(for: self.type)
        let names = [self.claims.username, self.claims.email, self.claims.displayName] + fallback.usernames
        return names.contains { claims[$0] != nil }
    }

    /// Fills the names and the address that `identity` lacks, unless the settings name their own claim for them.
    package func completeProfile(of identity: inout VerifiedIdentity, from claims: Claims) {
        let (standard, fallback) = (ClaimNames.standard(for: self.type), FallbackClaims(for: self.type))
        func first(_ names: [String]) -> String? { names.lazy.compactMap { claims[$0] }.first }
        if identity.username == nil, self.claims.username == standard.username {
            identity.fallbackUsername = first(fallback.usernames)
        }
        if identity.displayName == nil, self.claims.displayName == standard.displayName {
            let parts = [first(fallback.givenNames), first(fallback.surnames)].compactMap(\.self)
            identity.displayName = first(fallback.displayNames) ?? (parts.isEmpty ? nil : parts.joined(separator: " "))
        }
        if identity.email == nil, self.claims.email == standard.email, let email = first(fallback.emails) {
            (identity.email, identity.isEmailVerified) = (email, self.trustsEmail)
        }
        let names = [identity.username, identity.fallbackUsername, identity.email, identity.displayName]
        guard names.allSatisfy({ $0.flatMap(ManagedProfile.username(in:)) == nil }) else { return }
        identity.claimsWithoutName = claims.names.prefix(40).map { String($0.prefix(100)) }
    }
}
