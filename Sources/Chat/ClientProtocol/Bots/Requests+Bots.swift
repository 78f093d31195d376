import ChatModel
import JSON

/// `POST /v1/bots`
package struct BotRequest: Sendable, Hashable {
    /// Folded to lower case.
    package let username: String
    package let displayName: String
    package let scopes: Scopes

    package init(_ object: JSONObject) throws(Problem) {
        var fields = FieldReader(object)
        let username = fields.string("username", .username)
        let displayName = fields.optionalString("display_name", .displayName)
        let complaint = username.flatMap {
            ReservedUsername.complaint(about: $0) ?? ReservedUsername.complaint(about: $0, of: .member)
        }
        if let complaint { fields.refuse("username", complaint) }
        let scopes = fields.scopes("scopes")
        if let problem = fields.problem { throw problem }
        guard let username else { throw Problem(.invalid) }
        self.username = FoldedName.username(username)
        self.displayName = displayName ?? username
        self.scopes = scopes
    }
}

extension FieldReader {
    /// Those of a new bot; reading and writing when absent.
    fileprivate mutating func scopes(_ field: String) -> Scopes {
        let value = self.object[field] ?? .null
        guard value != .null else { return [.read, .write] }
        guard let names = value.asArray else {
            self.refuse(field, .wrongType("an array with at least one scope"))
            return []
        }
        var scopes: Scopes = []
        for name in names {
            guard let scope = name.asString.flatMap(Scopes.init(name:)), scope.fitBot else {
                self.refuse(field, .notAllowedValue("must contain only \(Scopes.ofBots.names.joined(separator: ", "))"))
                return []
            }
            scopes.insert(scope)
        }
        if scopes.isEmpty { self.refuse(field, .tooFew("scope", lead: "must be an array with")) }
        return scopes
    }
}
