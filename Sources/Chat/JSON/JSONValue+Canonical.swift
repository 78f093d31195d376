extension JSONValue {
    /// One value for all texts that mean the same: members in the order of their names, whole numbers as integers.
    package var canonical: JSONValue {
        switch self {
        case .null, .bool, .integer, .string: self
        case .number: self.asInteger.map { .integer($0) } ?? self
        case .array(let values): .array(values.map(\.canonical))
        case .object(let object):
            .object(
                JSONObject(
                    object.members
                        .map { .init(name: $0.name, value: $0.value.canonical) }
                        .sorted { $0.name.utf8.lexicographicallyPrecedes($1.name.utf8) }))
        }
    }
}
