import JSON

/// Applies `attributes` or `excludedAttributes` to a resource.
struct Projection: Sendable {
    private let paths: [[String]]
    let isInclusive: Bool

    /// Unknown names select nothing.
    init(_ parameters: JSONObject, for type: ResourceType) {
        func names(_ parameter: String) -> [String] {
            (parameters[anyCase: parameter]?.elements ?? []).flatMap {
                ($0.asString ?? "").split { $0 == "," || $0 == " " }.map(String.init)
            }
        }
        let included = names("attributes")
        let paths = (included.isEmpty ? names("excludedAttributes") : included).compactMap {
            type.attributes(at: $0)?.map(\.name)
        }
        let always = [["id"], ["schemas"]]
        self.isInclusive = !included.isEmpty
        self.paths = Array(included.isEmpty ? Set(paths).subtracting(always + [[]]) : Set(paths + always))
    }

    func shows(_ name: String) -> Bool {
        self.isInclusive ? self.paths.contains { ($0.first ?? name) == name } : !self.paths.contains([name])
    }

    func apply(to resource: JSONObject) -> JSONObject {
        self.project(.object(resource), self.paths.map { $0[...] })?.asObject ?? resource
    }

    private func project(_ value: JSONValue, _ paths: [ArraySlice<String>]) -> JSONValue? {
        if paths.isEmpty { return self.isInclusive ? nil : value }
        if paths.contains(where: \.isEmpty) { return self.isInclusive ? value : nil }
        if let elements = value.asArray { return .array(elements.compactMap { self.project($0, paths) }) }
        var result = JSONObject()
        for member in value.asObject?.members ?? [] {
            let inner = paths.filter { $0.first == member.name }.map { $0.dropFirst() }
            result.assign(member.name, self.project(member.value, inner))
        }
        return result.members.isEmpty ? nil : .object(result)
    }
}
