import CSearchWords
import ChatModel
import JSON

// The keywords and delivery switches in a user's notification settings.

extension FieldReader {
    /// Returns the keywords without surrounding white space and without repetitions.
    mutating func keywords(_ value: JSONValue?) -> [String] {
        let field = "notifications.keywords"
        guard let value, value != .null else { return [] }
        guard case .array(let items) = value, items.allSatisfy({ $0.asString != nil }) else {
            self.refuse(field, .wrongType("a list of strings"))
            return []
        }
        guard items.count <= UserSettings.keywordsMax else {
            self.refuse(field, .tooMany(max: UserSettings.keywordsMax, "keywords"))
            return []
        }
        var keywords: [String] = []
        for text in items.compactMap(\.asString) {
            let keyword = text.split(whereSeparator: \.isWhitespace).joined(separator: " ")
            guard keyword.utf8.count <= UserSettings.keywordBytesMax else {
                self.refuse(field, .itemTooLong(bytesMax: UserSettings.keywordBytesMax, item: "keyword"))
                return []
            }
            guard search_words_count(keyword, Int32(keyword.utf8.count), 1) > 0 else {
                self.refuse(field, .invalidFormat("must have a letter, digit or emoji in each keyword"))
                return []
            }
            if !keywords.contains(keyword) { keywords.append(keyword) }
        }
        return keywords
    }

    /// Reads a boolean that is true by default.
    mutating func deliverySwitch(_ name: String, in notifications: JSONObject) -> Bool {
        guard let value = notifications[name], value != .null else { return true }
        if value.asBool == nil { self.refuse("notifications.\(name)", .wrongType("a boolean")) }
        return value.asBool ?? true
    }
}
