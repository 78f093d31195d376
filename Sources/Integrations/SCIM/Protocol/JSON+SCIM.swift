import JSON

extension JSONObject {
    /// Leaves out the nil values.
    static func of(_ pairs: KeyValuePairs<String, JSONValue?>) -> JSONObject {
        JSONObject(pairs.compactMap { name, value in value.map { Member(name: name, value: $0) } })
    }

    /// SCIM's names have no case. Null counts as absent.
    subscript(anyCase name: String) -> JSONValue? {
        self.members.first { $0.name.matchesIgnoringCase(name) && $0.value != .null }?.value
    }

    /// Nil, an empty list and an empty object all remove the member: SCIM does not tell them apart.
    mutating func assign(_ name: String, _ value: JSONValue?) {
        let place = self.members.firstIndex { $0.name == name }
        if let place { self.members.remove(at: place) }
        guard let value, value != .array([]), value != .object(JSONObject()) else { return }
        self.members.insert(Member(name: name, value: value), at: place ?? self.members.count)
    }
}

extension JSONValue {
    static func strings(_ texts: [String]) -> JSONValue { .array(texts.map { .string($0) }) }
    static func of(_ pairs: KeyValuePairs<String, JSONValue?>) -> JSONValue { .object(.of(pairs)) }

    /// The elements of a list, or the single value.
    var elements: [JSONValue] { self.asArray ?? [self] }
}

extension StringProtocol {
    /// For ASCII names.
    func matchesIgnoringCase(_ other: some StringProtocol) -> Bool {
        func lower(_ byte: UInt8) -> UInt8 { (0x41...0x5A).contains(byte) ? byte | 0x20 : byte }
        return self.utf8.elementsEqual(other.utf8) { lower($0) == lower($1) }
    }
}
