import ClusterModel

/// What a delivered list of groups says about a role. A list that was not delivered makes no report.
package struct RoleReport: Hashable, Sendable {
    package let source: AccountManager
    /// The highest role that one of the groups names. nil if none names one.
    package let role: Role?

    package init(_ source: AccountManager, _ role: Role?) {
        self.source = source
        self.role = role
    }
}

/// Which directories give an account its role. It holds the rule for roles of OIDC, SAML, LDAP and SCIM:
///
/// - Only a group that names a higher role raises one, and the highest of all sources wins.
/// - Losing a group lowers the role that it gave, and never raises one.
/// - A role that an administrator gave stays, unless the groups name only `guest`. A group that names this very role
///   above `member` takes it over.
package struct RoleGrants: Hashable, Sendable {
    /// The last report of each source that names a role.
    package private(set) var grants: [RoleReport] = []
    /// The role that remains without any group, if it is known.
    package private(set) var base: Role?

    package init() {}

    /// For a role that no group gave.
    package init(own role: Role) { self.base = min(role, .member) }

    /// For an account whose role has no recorded origin. Its directories are taken to have given it, so that it ends
    /// with their groups.
    package init(assuming role: Role, from identities: [LinkedIdentity]) {
        guard role > .member else { return }
        let sources = identities.isEmpty ? [AccountManager.scim] : identities.map { .provider($0.key.provider) }
        self.grants = sources.map { RoleReport($0, role) }
    }

    package func role(from source: AccountManager) -> Role? { self.grants.first { $0.source == source }?.role }

    /// Records the reports, and returns the account's new role.
    ///
    /// - Parameters:
    ///   - defaultRole: what a new account of this source gets.
    ///   - lost: a role whose group the person is known to have left, even if no grant records it.
    ///   - mayRaise: false if the person has joined no group.
    package mutating func review(
        _ current: Role, by reports: [RoleReport], defaultRole: Role, lost: Role? = nil, mayRaise: Bool = true
    ) -> Role {
        let hadGrants = !self.grants.isEmpty
        let withdrawn = reports.map { report in
            self.role(from: report.source).flatMap { old in report.role.map { $0 < old } ?? true ? old : nil }
        }
        let losses = (withdrawn + [lost]).compactMap(\.self)
        // A provider speaks only at a sign-in, which may never come. Its word for a lost role counts as outdated.
        self.grants.removeAll { grant in
            reports.contains { $0.source == grant.source }
                || grant.source != .scim && grant.role.map(losses.contains) == true
        }
        self.grants += reports.filter { $0.role != nil }
        self.grants.sort { $0.source.encoded.lexicographicallyPrecedes($1.source.encoded) }

        if mayRaise, let named = reports.compactMap(\.role).max(), named > current {
            if current == .guest || !hadGrants { self.base = current }
            return named
        }
        let floor = self.base ?? min(defaultRole, .member)
        if !self.grants.isEmpty { self.base = floor }
        let highest = self.grants.compactMap(\.role).max()
        if highest == .guest { return .guest }
        guard losses.contains(where: { $0 >= current }) else { return current }
        return min(current, max(highest ?? floor, floor))
    }

    /// As `review`, for a provider that was unlinked. That says nothing about the groups of other sources.
    package mutating func forget(_ source: AccountManager, _ current: Role, defaultRole: Role) -> Role {
        guard let lost = self.role(from: source) else { return current }
        self.grants.removeAll { $0.source == source }
        let floor = self.base ?? min(defaultRole, .member)
        return lost < current ? current : min(current, (self.grants.compactMap(\.role) + [floor]).max() ?? floor)
    }

    /// Whether `review` would change the role or the grant of this source.
    package func isChanged(by report: RoleReport, at current: Role) -> Bool {
        var copy = self
        return self.role(from: report.source) != report.role
            || copy.review(current, by: [report], defaultRole: current) != current
    }
}

extension RoleReport: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.source)
        writer.write(self.role)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(try reader.read(), try reader.readOptional())
    }
}

extension RoleGrants: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.grants)
        writer.write(self.base)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.grants = try reader.readArray(bytesEach: 2)
        self.base = try reader.readOptional()
    }
}
