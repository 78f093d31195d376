import JSON

/// What a provider says about a person: OIDC claims, or SAML or LDAP attributes.
package struct Claims: Sendable, Hashable {
    private let object: JSONObject
    private let ignoresCase: Bool

    package init(_ object: JSONObject) {
        self.object = object
        self.ignoresCase = false
    }

    /// - Parameter ignoringCase: true for LDAP, whose attribute names have no case.
    package init(attributes: [String: [String]], ignoringCase: Bool = false) {
        self.object = JSONObject(
            attributes.sorted { $0.key < $1.key }.map { name, values in
                .init(name: ignoringCase ? name.lowercased() : name, value: .array(values.map { .string($0) }))
            })
        self.ignoresCase = ignoringCase
    }

    /// All values of a claim as text. `a.b` is a nested claim, unless a claim has that very name, as URIs do.
    package func values(of name: String) -> [String] {
        guard let value = Self.find(self.ignoresCase ? name.lowercased() : name, in: self.object) else { return [] }
        return (value.asArray ?? [value]).compactMap { item in
            switch item {
            case .string(let text): text.isEmpty ? nil : text
            case .integer(let number): "\(number)"
            case .bool(let flag): "\(flag)"
            case .null, .number, .array, .object: nil
            }
        }
    }

    /// True also for an empty list.
    package func has(_ name: String) -> Bool {
        Self.find(self.ignoresCase ? name.lowercased() : name, in: self.object) ?? .null != .null
    }

    var names: [String] { self.object.members.map(\.name) }

    package subscript(name: String) -> String? { self.values(of: name).first }

    private static func find(_ name: String, in object: JSONObject) -> JSONValue? {
        if let value = object[name] { return value }
        for dot in name.indices where name[dot] == "." {
            guard let inner = object[String(name[..<dot])]?.asObject else { continue }
            return Self.find(String(name[name.index(after: dot)...]), in: inner)
        }
        return nil
    }
}
