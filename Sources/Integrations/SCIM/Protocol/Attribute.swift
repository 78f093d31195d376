import JSON

/// The definition of an attribute (RFC 7643, section 7). A schema is treated as a complex attribute named by its URN.
struct Attribute: Sendable, Hashable {
    enum Kind: String { case string, boolean, reference, binary, dateTime, complex }
    enum Mutability: String { case readOnly, readWrite, immutable }

    static let valuesMax = 100

    let name: String
    var kind = Kind.string
    var isMultiValued = false
    /// Roost's required attributes are also the unique ones.
    var isRequired = false
    var isCaseExact = false
    var mutability = Mutability.readWrite
    var canonicalValues: [String] = []
    var referenceTypes: [String] = []
    var children: [Attribute] = []

    func child(_ name: some StringProtocol) -> Attribute? { self.children.first { $0.name.matchesIgnoringCase(name) } }

    /// Checks a client's value, and gives its names their defined spelling. Unknown and read-only parts are dropped.
    func normalized(_ value: JSONValue) throws(SCIMError) -> JSONValue? {
        guard self.isMultiValued, value != .null else { return try self.normalizedElement(value) }
        guard value.elements.count <= Self.valuesMax else {
            throw SCIMError(.invalidValue, "'\(self.name)' can have at most \(Self.valuesMax) values.")
        }
        var elements: [JSONValue] = []
        for element in value.elements {
            if let element = try self.normalizedElement(element), element != .object(JSONObject()) {
                elements.append(element)
            }
        }
        return .array(elements)
    }

    func normalizedElement(_ value: JSONValue) throws(SCIMError) -> JSONValue? {
        switch (self.kind, value) {
        case (_, .null): return nil
        case (.boolean, .bool), (.string, .string), (.reference, .string), (.binary, .string), (.dateTime, .string):
            return value
        // Entra ID sends booleans as "True" and "False", and a manager as a bare id.
        case (.boolean, .string(let text)) where text.matchesIgnoringCase("true"): return .bool(true)
        case (.boolean, .string(let text)) where text.matchesIgnoringCase("false"): return .bool(false)
        case (.complex, .string) where self.child("value") != nil: return .of(["value": value])
        // Its documentation has the manager as a list of one.
        case (.complex, .array(let values)) where values.count == 1 && !self.isMultiValued:
            return try self.normalizedElement(values[0])
        // Ids and phone numbers may come as numbers. A number in place of the unique name is a wrong mapping.
        case (.string, .integer(let number)) where !self.isRequired: return .string(String(number))
        case (.complex, .object(let object)):
            var result = JSONObject()
            for child in self.children where child.mutability != .readOnly {
                if let value = object[anyCase: child.name] { result.assign(child.name, try child.normalized(value)) }
            }
            return .object(result)
        default:
            let expected = self.kind == .complex ? "an object" : self.kind == .boolean ? "true or false" : "a string"
            throw SCIMError(.invalidValue, "A value of '\(self.name)' must be \(expected).")
        }
    }

    var definition: JSONValue {
        .of([
            "name": .string(self.name), "type": .string(self.kind.rawValue), "multiValued": .bool(self.isMultiValued),
            "required": .bool(self.isRequired), "caseExact": .bool(self.isCaseExact),
            "mutability": .string(self.mutability.rawValue), "returned": .string("default"),
            "uniqueness": .string(self.isRequired ? "server" : "none"),
            "canonicalValues": self.canonicalValues.isEmpty ? nil : .strings(self.canonicalValues),
            "referenceTypes": self.referenceTypes.isEmpty ? nil : .strings(self.referenceTypes),
            "subAttributes": self.children.isEmpty ? nil : .array(self.children.map(\.definition)),
        ])
    }
}
