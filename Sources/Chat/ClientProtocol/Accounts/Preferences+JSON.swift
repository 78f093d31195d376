import ChatModel
import JSON

extension JSONWriter {
    mutating func preferences(_ preferences: Preferences) {
        self.beginObject()
        self.field("clock", preferences.clock.name)
        self.field("enter", preferences.enter.name)
        self.field("density", preferences.density.name)
        self.field("seen", preferences.sharesSeen)
        self.endObject()
    }
}

extension FieldReader {
    /// `{clock?, enter?, density?, seen?}`. What is absent or null gets its default.
    mutating func preferences(_ value: JSONValue?) -> Preferences {
        var preferences = Preferences()
        guard let value, value != .null else { return preferences }
        guard let object = value.asObject else {
            self.refuse("preferences", .wrongType("an object"))
            return preferences
        }
        preferences.clock = self.preference("clock", in: object) ?? preferences.clock
        preferences.enter = self.preference("enter", in: object) ?? preferences.enter
        preferences.density = self.preference("density", in: object) ?? preferences.density
        if let seen = object["seen"], seen != .null {
            if seen.asBool == nil { self.refuse("preferences.seen", .wrongType("a boolean")) }
            preferences.sharesSeen = seen.asBool ?? false
        }
        return preferences
    }

    private mutating func preference<Value: NamedCase>(_ name: String, in object: JSONObject) -> Value? {
        guard let value = object[name], value != .null else { return nil }
        if let text = value.asString, let known = Value(name: text) { return known }
        let allowed = Value.allCases.map { "'\($0.name)'" }.joined(separator: ", ")
        self.refuse("preferences.\(name)", .notAllowedValue("must be one of \(allowed)"))
        return nil
    }
}
