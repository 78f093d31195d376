import JSON

/// A filter (RFC 7644, section 3.4.2.2) whose attributes are resolved.
indirect enum Filter: Sendable {
    enum Comparison: String { case eq, ne, co, sw, ew }

    case present([Attribute])
    case compare([Attribute], Comparison, JSONValue)
    /// `emails[type eq "work"]`
    case contains([Attribute], Filter)
    case all([Filter])
    case any([Filter])
    case not(Filter)

    func matches(_ value: JSONValue) -> Bool {
        switch self {
        case .present(let path): Self.values(at: path, in: value).contains { $0 != .string("") }
        case .compare(let path, let comparison, let operand):
            Self.values(at: path, in: value).contains {
                Self.compare($0, comparison, operand, isCaseExact: path.last?.isCaseExact == true)
            }
        case .contains(let path, let filter): Self.values(at: path, in: value).contains(where: filter.matches)
        case .all(let filters): filters.allSatisfy { $0.matches(value) }
        case .any(let filters): filters.contains { $0.matches(value) }
        case .not(let filter): !filter.matches(value)
        }
    }

    /// The value that a top-level attribute has in every match.
    func requiredValue(of name: String) -> JSONValue? {
        switch self {
        case .compare(let path, .eq, let operand): path.count == 1 && path[0].name == name ? operand : nil
        case .all(let filters): filters.lazy.compactMap { $0.requiredValue(of: name) }.first
        default: nil
        }
    }

    func reads(_ name: String) -> Bool {
        switch self {
        case .present(let path), .compare(let path, _, _), .contains(let path, _): path.first?.name == name
        case .all(let filters), .any(let filters): filters.contains { $0.reads(name) }
        case .not(let filter): filter.reads(name)
        }
    }

    private static func values(at path: [Attribute], in value: JSONValue) -> [JSONValue] {
        path.reduce([value]) { values, attribute in values.flatMap { $0.asObject?[attribute.name]?.elements ?? [] } }
    }

    private static func compare(
        _ value: JSONValue, _ comparison: Comparison, _ operand: JSONValue, isCaseExact: Bool
    ) -> Bool {
        guard let text = value.asString, let other = operand.asString else {
            return (value == operand) == (comparison != .ne)
        }
        let left = Array((isCaseExact ? text : text.lowercased()).utf8)
        let right = Array((isCaseExact ? other : other.lowercased()).utf8)
        return switch comparison {
        case .eq: left == right
        case .ne: left != right
        case .co: right.isEmpty || left.indices.contains { left[$0...].starts(with: right) }
        case .sw: left.starts(with: right)
        case .ew: left.reversed().starts(with: right.reversed())
        }
    }
}
