import ChatModel

/// The query of an authorization request, or the form of a token request.
package struct OAuthParameters: Sendable {
    private var values: [String: String] = [:]
    /// The only parameter that may repeat (RFC 8707).
    private var resources: [String] = []

    /// An empty parameter counts as absent (RFC 6749, 3.1).
    package init(_ items: [(name: String, value: String)]) throws(OAuthError) {
        for (name, value) in items where !value.isEmpty {
            if name == "resource" {
                self.resources.append(value.lowercased())
                continue
            }
            guard self.values.updateValue(value, forKey: name) == nil else {
                throw OAuthError(.invalidRequest, "A parameter must not be sent twice.")
            }
        }
    }

    package subscript(name: String) -> String? { self.values[name] }

    func required(_ name: String) throws(OAuthError) -> String {
        guard let value = self[name] else { throw OAuthError(.invalidRequest, "The parameter \(name) is missing.") }
        return value
    }

    /// nil if it names none. Every grant has a refresh token, so `offline_access` asks for nothing more.
    ///
    /// Unknown names are ignored (RFC 6749, 3.3). By themselves, they ask for `read`.
    var scopes: Scopes? {
        let names = (self["scope"] ?? "").split(separator: " ").filter { $0 != "offline_access" }
        guard !names.isEmpty else { return nil }
        let known: Scopes = Scopes(names.compactMap { Scopes(name: String($0)) }).intersection(OAuthGrant.scopes)
        return known.isEmpty ? .read : known
    }

    /// nil if it names no `resource` (RFC 8707).
    func isForMCPOnly(at issuer: String) throws(OAuthError) -> Bool? {
        guard !self.resources.isEmpty else { return nil }
        let base = issuer.lowercased()
        let others = Set(self.resources).subtracting([base + "/mcp", base + "/mcp/"])
        guard others.isSubset(of: [base, base + "/"]) else {
            throw OAuthError(.invalidTarget, "The resource must be \(issuer)/mcp or \(issuer).")
        }
        return others.isEmpty
    }
}
