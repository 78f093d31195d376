import JSON

/// Typed access to the fields of one provider, or of an object inside it. `null` counts as absent.
struct ProviderFields {
    private let object: JSONObject
    private let provider: String
    private let prefix: String

    init(_ object: JSONObject, provider: String, prefix: String = "") {
        self.object = object
        self.provider = provider
        self.prefix = prefix
    }

    var names: [String] { self.object.members.map(\.name) }

    func error(_ field: String, _ complaint: String) -> ProvidersFileError {
        ProvidersFileError(description: "provider '\(self.provider)': '\(self.prefix)\(field)' \(complaint)")
    }

    func allowOnly(_ known: [String]) throws(ProvidersFileError) {
        guard let unknown = self.names.first(where: { !known.contains($0) }) else { return }
        throw self.error(unknown, "is not a known field; the fields are \(known.joined(separator: ", "))")
    }

    func has(_ field: String) -> Bool { self.value(field) != nil }

    private func value(_ field: String) -> JSONValue? { self.object[field].flatMap { $0 == .null ? nil : $0 } }

    func text(_ field: String) throws(ProvidersFileError) -> String {
        guard let text = try self.optionalText(field) else { throw self.error(field, "is required") }
        return text
    }

    func optionalText(_ field: String) throws(ProvidersFileError) -> String? {
        guard let value = self.value(field) else { return nil }
        guard let text = value.asString, !text.isEmpty, !text.utf8.contains(0) else {
            throw self.error(field, "must be a string that is not empty")
        }
        return text
    }

    func flag(_ field: String) throws(ProvidersFileError) -> Bool? {
        guard let value = self.value(field) else { return nil }
        guard let flag = value.asBool else { throw self.error(field, "must be true or false") }
        return flag
    }

    func number(_ field: String, in range: ClosedRange<Int>) throws(ProvidersFileError) -> Int? {
        guard let value = self.value(field) else { return nil }
        guard let number = value.asInteger.map({ Int($0) }), range.contains(number) else {
            throw self.error(field, "must be a number from \(range.lowerBound) to \(range.upperBound)")
        }
        return number
    }

    /// One value or a list of them, as `Claims` compares them.
    func values(_ field: String) throws(ProvidersFileError) -> [String] {
        let values = Claims(self.object).values(of: field)
        guard !values.isEmpty, values.count == (self.object[field]?.asArray?.count ?? 1) else {
            throw self.error(field, "must be a list of strings that is not empty")
        }
        return values
    }

    func nested(_ field: String) throws(ProvidersFileError) -> ProviderFields? {
        guard let value = self.value(field) else { return nil }
        guard let object = value.asObject else { throw self.error(field, "must be an object") }
        return ProviderFields(object, provider: self.provider, prefix: "\(field).")
    }
}
