import JSON
import SlackFormat

/// The arguments of a call. They come as JSON, as a form or in the query, and in the latter two all are strings.
package struct SlackArguments: Sendable {
    package let object: JSONObject

    package init(_ object: JSONObject) { self.object = object }

    /// The body's arguments, and those of the query that the body lacks.
    package init(body: [UInt8], contentType: String, query: String?) throws {
        var object: JSONObject
        do {
            object = try HookBody.arguments(body, contentType: contentType)
        } catch {
            throw SlackRefusal("invalid_json", error.detail)
        }
        if let query {
            let given = object
            object.members += try HookBody.arguments(Array(query.utf8), contentType: "").members.filter {
                given[$0.name] == nil
            }
        }
        self.object = object
    }

    /// As in Slack, an empty string counts as absent. A number is taken as its text.
    package func text(_ name: String) -> String? {
        switch self.object[name] {
        case .string(let text): text.isEmpty ? nil : text
        case .integer(let number): String(number)
        case .number(let number): String(number)
        default: nil
        }
    }

    package func required(_ name: String) throws(SlackRefusal) -> String {
        guard let text = self.text(name) else { throw SlackRefusal("invalid_arguments", "'\(name)' is required.") }
        return text
    }

    package func flag(_ name: String) -> Bool {
        self.object[name]?.asBool ?? ["1", "true", "True"].contains(self.text(name) ?? "")
    }

    package func integer(_ name: String) throws(SlackRefusal) -> Int64? {
        guard let text = self.text(name) else { return nil }
        guard let number = Int64(text) ?? Double(text).flatMap({ Int64(exactly: $0.rounded(.down)) }) else {
            throw SlackRefusal("invalid_arguments", "'\(name)' must be a number.")
        }
        return number
    }

    /// A list of words: an array, or a text with commas.
    package func list(_ name: String) -> [String] {
        let text = self.text(name) ?? ""
        let array = self.object[name]?.asArray ?? (text.hasPrefix("[") ? (try? JSONValue(parsing: text))?.asArray : nil)
        return array?.compactMap(\.asString) ?? text.split { $0 == "," || $0 == " " }.map(String.init)
    }

    /// An object or array, which a form has as its JSON text.
    package func json(_ name: String) throws(SlackRefusal) -> JSONValue? {
        guard let value = self.object[name], value != .null, value != .string("") else { return nil }
        guard let text = value.asString else { return value }
        do {
            return try JSONValue(parsing: text)
        } catch {
            throw SlackRefusal("invalid_arguments", "'\(name)' is not valid JSON: \(error.reason.explanation).")
        }
    }
}
