import ChatModel

/// Users or groups, with their schemas.
struct ResourceType: Sendable {
    let kind: SCIMResource.Kind
    let name: String
    let schema: Attribute
    let extensions: [Attribute]
    /// All top-level attributes: the common ones, those of the schema, and the extensions.
    let root: Attribute
    /// The unique name.
    let nameAttribute: String

    var endpoint: String { self.name + "s" }
    /// What the directory stores as links.
    var linkAttribute: String { self.kind == .user ? "groups" : "members" }

    private init(_ kind: SCIMResource.Kind, _ name: String, _ attributes: [Attribute], extensions: [Attribute] = []) {
        self.kind = kind
        self.name = name
        self.schema = .complex("urn:ietf:params:scim:schemas:core:2.0:\(name)", attributes)
        self.extensions = extensions
        self.root = .complex(name, Self.common + attributes + extensions)
        self.nameAttribute = attributes[0].name
    }

    static let all = [Self.user, Self.group]

    static let user = ResourceType(.user, "User", Self.userAttributes, extensions: [Self.enterpriseUser])

    static let group = ResourceType(
        .group, "Group",
        [Attribute(name: "displayName", isRequired: true), .links("members", to: "User", types: ["User"], .readWrite)])

    private static let common: [Attribute] = [
        Attribute(name: "id", isCaseExact: true, mutability: .readOnly),
        Attribute(name: "externalId", isCaseExact: true),
        Attribute(name: "schemas", isMultiValued: true, mutability: .readOnly),
        Attribute(
            name: "meta", kind: .complex, mutability: .readOnly,
            children: Attribute.texts("resourceType", "created", "lastModified", "location")),
    ]

    private static var userAttributes: [Attribute] {
        let places = ["work", "home", "other"]
        let address = Attribute.texts("formatted", "streetAddress", "locality", "region", "postalCode", "country")
        var attributes = [Attribute(name: "userName", isRequired: true), Attribute(name: "active", kind: .boolean)]
        attributes += Attribute.texts(
            "displayName", "nickName", "title", "userType", "preferredLanguage", "locale", "timezone")
        attributes += [
            .complex(
                "name",
                Attribute.texts(
                    "formatted", "familyName", "givenName", "middleName", "honorificPrefix", "honorificSuffix")),
            .reference("profileUrl", to: "external"),
            .list("emails", types: places), .list("phoneNumbers", types: places + ["mobile", "fax", "pager"]),
            .list("ims"), .list("entitlements"), .list("roles"),
            .list("photos", of: [.reference("value", to: "external"), Attribute(name: "display")]),
            .list("addresses", of: address, types: places),
            .list("x509Certificates", of: [Attribute(name: "value", kind: .binary), Attribute(name: "display")]),
            .links("groups", to: "Group", types: ["direct"], .readOnly),
        ]
        return attributes
    }

    private static let enterpriseUser = Attribute.complex(
        "urn:ietf:params:scim:schemas:extension:enterprise:2.0:User",
        Attribute.texts("employeeNumber", "costCenter", "organization", "division", "department") + [
            .complex(
                "manager",
                [
                    Attribute(name: "value"), .reference("$ref", to: "User"),
                    Attribute(name: "displayName", mutability: .readOnly),
                ])
        ])

    /// Resolves `name.givenName`, with or without a schema's URN before it. Entra ID omits an extension's URN too.
    func attributes(at path: String) -> [Attribute]? {
        for schema in [self.schema] + self.extensions {
            let count = schema.name.utf8.count
            guard String(decoding: path.utf8.prefix(count), as: UTF8.self).matchesIgnoringCase(schema.name) else {
                continue
            }
            let head = schema == self.schema ? [] : [schema]
            let rest = path.utf8.dropFirst(count)
            guard let separator = rest.first else { return head }
            guard ":.".utf8.contains(separator) else { return nil }
            let tail = (head.first ?? self.root).attributes(at: String(decoding: rest.dropFirst(), as: UTF8.self))
            return tail.map { head + $0 }
        }
        return self.root.attributes(at: path)
            ?? self.extensions.lazy.compactMap { schema in schema.attributes(at: path).map { [schema] + $0 } }.first
    }
}

extension Attribute {
    func attributes(at path: String) -> [Attribute]? {
        var chain: [Attribute] = []
        for name in path.split(separator: ".", maxSplits: 3, omittingEmptySubsequences: false) {
            guard let child = (chain.last ?? self).child(name) else { return nil }
            chain.append(child)
        }
        return chain
    }

    fileprivate static func texts(_ names: String...) -> [Attribute] { names.map { Attribute(name: $0) } }

    fileprivate static func complex(_ name: String, _ children: [Attribute]) -> Attribute {
        Attribute(name: name, kind: .complex, children: children)
    }

    fileprivate static func reference(_ name: String, to type: String) -> Attribute {
        Attribute(name: name, kind: .reference, isCaseExact: true, referenceTypes: [type])
    }

    fileprivate static func list(
        _ name: String, of children: [Attribute] = Attribute.texts("value", "display"), types: [String] = []
    ) -> Attribute {
        let marks = [Attribute(name: "type", canonicalValues: types), Attribute(name: "primary", kind: .boolean)]
        return Attribute(name: name, kind: .complex, isMultiValued: true, children: children + marks)
    }

    fileprivate static func links(_ name: String, to type: String, types: [String], _ mutability: Mutability)
        -> Attribute
    {
        let inner = mutability == .readOnly ? mutability : .immutable
        return Attribute(
            name: name, kind: .complex, isMultiValued: true, mutability: mutability,
            children: [
                Attribute(name: "value", isCaseExact: true, mutability: inner),
                Attribute(name: "$ref", kind: .reference, isCaseExact: true, mutability: inner, referenceTypes: [type]),
                Attribute(name: "type", mutability: inner, canonicalValues: types),
                Attribute(name: "display", mutability: .readOnly),
            ])
    }
}
