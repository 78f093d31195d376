import JSON

/// Parses filters, and the paths of PATCH, which can contain one.
struct FilterParser {
    private static let bytesMax = 4_096
    private static let depthMax = 16

    private var rest: ArraySlice<UInt8>
    private let type: ResourceType
    private let errorKind: SCIMError.Kind
    private var depth = 0

    static func filter(_ text: String, for type: ResourceType) throws(SCIMError) -> Filter {
        var parser = try FilterParser(text, type, errorKind: .invalidFilter)
        let filter = try parser.disjunction(in: nil)
        try parser.expectEnd()
        return filter
    }

    /// - Returns: nil for an attribute that Roost does not have, and no step for the resource itself.
    static func path(_ text: String, for type: ResourceType) throws(SCIMError) -> [PathStep]? {
        var parser = try FilterParser(text, type, errorKind: .invalidPath)
        guard var steps = type.attributes(at: parser.word())?.map({ PathStep(attribute: $0) }) else { return nil }
        if let last = steps.last?.attribute, last.isMultiValued, parser.take("[") {
            steps[steps.count - 1].filter = try parser.nested(in: last, until: "]")
            if parser.take(".") {
                guard let rest = last.attributes(at: parser.word()) else { return nil }
                steps += rest.map { PathStep(attribute: $0) }
            }
        }
        try parser.expectEnd()
        return steps
    }

    private init(_ text: String, _ type: ResourceType, errorKind: SCIMError.Kind) throws(SCIMError) {
        guard text.utf8.count <= Self.bytesMax else {
            throw SCIMError(errorKind, "A filter or path must have at most \(Self.bytesMax) bytes.")
        }
        self.rest = Array(text.utf8)[...]
        self.type = type
        self.errorKind = errorKind
    }

    // MARK: Grammar

    private mutating func disjunction(in parent: Attribute?) throws(SCIMError) -> Filter {
        var alternatives: [Filter] = []
        repeat {
            var terms: [Filter] = []
            repeat { terms.append(try self.term(in: parent)) } while self.take(keyword: "and")
            alternatives.append(terms.count == 1 ? terms[0] : .all(terms))
        } while self.take(keyword: "or")
        return alternatives.count == 1 ? alternatives[0] : .any(alternatives)
    }

    private mutating func nested(in parent: Attribute?, until end: Unicode.Scalar) throws(SCIMError) -> Filter {
        guard self.depth < Self.depthMax else { throw self.error("The filter is nested too deeply.") }
        self.depth += 1
        defer { self.depth -= 1 }
        let filter = try self.disjunction(in: parent)
        guard self.take(end) else { throw self.error("The filter lacks a closing '\(end)'.") }
        return filter
    }

    private mutating func term(in parent: Attribute?) throws(SCIMError) -> Filter {
        let isNegated = self.take(keyword: "not")
        if self.take("(") {
            let filter = try self.nested(in: parent, until: ")")
            return isNegated ? .not(filter) : filter
        }
        guard !isNegated else { throw self.error("'not' must be followed by a filter in parentheses.") }
        let path = try self.attributes(in: parent)
        guard self.take("[") else { return try self.comparison(of: path) }
        let filter = try self.nested(in: path.last, until: "]")
        // Entra ID matches users with `emails[type eq "work"].value eq "…"`.
        guard self.take(".") else { return .contains(path, filter) }
        let inner = try self.attributes(in: path.last)
        return .contains(path, .all([filter, try self.comparison(of: inner)]))
    }

    private mutating func comparison(of path: [Attribute]) throws(SCIMError) -> Filter {
        let name = self.word()
        if name.matchesIgnoringCase("pr") { return .present(path) }
        guard let comparison = Filter.Comparison(rawValue: name.lowercased()) else {
            throw self.error("The operator \(name.quoted) is not supported. Use eq, ne, co, sw, ew or pr.")
        }
        let path = path + (path.last?.child("value").map { [$0] } ?? [])
        let literal = try self.literal()
        do throws(SCIMError) {
            if let operand = try path.last?.normalizedElement(literal) { return .compare(path, comparison, operand) }
        } catch {
            throw self.error(error.detail)
        }
        return comparison == .ne ? .present(path) : .not(.present(path))
    }

    private mutating func attributes(in parent: Attribute?) throws(SCIMError) -> [Attribute] {
        let name = self.word()
        let path = if let parent { parent.attributes(at: name) } else { self.type.attributes(at: name) }
        guard let path, !path.isEmpty else {
            throw self.error("\(name.quoted) is not an attribute of \(parent?.name ?? self.type.name). See /Schemas.")
        }
        return path
    }

    // MARK: Tokens

    private mutating func literal() throws(SCIMError) -> JSONValue {
        self.skipSpaces()
        var bytes: [UInt8] = []
        if self.take("\"") {
            bytes = [UInt8(ascii: "\"")]
            while let byte = self.rest.popFirst() {
                bytes.append(byte)
                if byte == UInt8(ascii: "\"") { break }
                if byte == UInt8(ascii: "\\"), let escaped = self.rest.popFirst() { bytes.append(escaped) }
            }
        } else {
            bytes = Array(self.word().lowercased().utf8)
        }
        do throws(JSONError) {
            return try JSONValue(parsing: bytes)
        } catch {
            throw self.error("A value in a filter must be true, false, null or a string in double quotes.")
        }
    }

    private mutating func word() -> String {
        self.skipSpaces()
        let word = self.rest.prefix { !" ()[]\"".utf8.contains($0) }
        self.rest = self.rest.dropFirst(word.count)
        return String(decoding: word, as: UTF8.self)
    }

    private mutating func take(keyword: String) -> Bool {
        let start = self.rest
        if self.word().matchesIgnoringCase(keyword) { return true }
        self.rest = start
        return false
    }

    private mutating func take(_ mark: Unicode.Scalar) -> Bool {
        self.skipSpaces()
        guard self.rest.first == UInt8(ascii: mark) else { return false }
        self.rest = self.rest.dropFirst()
        return true
    }

    private mutating func skipSpaces() { self.rest = self.rest.drop { $0 == UInt8(ascii: " ") } }

    private mutating func expectEnd() throws(SCIMError) {
        self.skipSpaces()
        guard self.rest.isEmpty else {
            throw self.error("Unexpected text: \(String(decoding: self.rest, as: UTF8.self).quoted).")
        }
    }

    private func error(_ detail: String) -> SCIMError { SCIMError(self.errorKind, detail) }
}
