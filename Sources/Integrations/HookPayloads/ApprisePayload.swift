import ClientProtocol

/// Apprise's own JSON: a title, a message and what kind of news it is.
enum ApprisePayload {
    private static let lights = ["info": "", "success": "🟢 ", "warning": "🟡 ", "failure": "🔴 "]

    /// It has `attachments` too, which are files there.
    static func fits(_ payload: JSONObject) -> Bool {
        payload["text"] == nil && payload["message"]?.asString != nil && Self.light(payload) != nil
    }

    static func text(_ payload: JSONObject) -> String {
        let title = payload["title"]?.words.map { MarkdownWriting.bold(HookText.plainTitle($0)) }
        let message = payload["message"]?.words.map { HookText.trimmed(MrkdwnText.plain($0)) }
        let text = HookText.lines([title, message])
        return text.isEmpty ? "" : (Self.light(payload) ?? "") + text
    }

    private static func light(_ payload: JSONObject) -> String? {
        payload["type"]?.asString.flatMap { Self.lights[$0] }
    }
}
