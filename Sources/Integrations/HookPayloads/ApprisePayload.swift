import JSON
import Markdown
import SlackFormat

/// Apprise's own JSON: a title, a message and what kind of news it is.
enum ApprisePayload {
    private static let kinds: [String: (light: String, color: String?)] = [
        "info": ("", nil), "success": ("🟢 ", "good"), "warning": ("🟡 ", "warning"), "failure": ("🔴 ", "danger"),
    ]

    /// It has `attachments` too, which are files there.
    static func fits(_ payload: JSONObject) -> Bool {
        payload["text"] == nil && payload["message"]?.asString != nil && Self.kind(payload) != nil
    }

    static func text(_ payload: JSONObject) -> LaidOutText {
        let kind = Self.kind(payload)
        let light = kind?.light ?? ""
        let title = payload["title"]?.words.map {
            light + MarkdownWriting.bold(MarkdownWriting.plain(HookText.oneLine($0), keepsCode: true))
        }
        let message = payload["message"]?.words.map {
            HookText.trimmed(MrkdwnText.plain(title == nil ? light + HookText.trimmed($0) : $0))
        }
        // A webhook cannot upload files, and the reader should know that there were some.
        let files = (payload["attachments"]?.asArray ?? []).map { file in
            file["filename"]?.words.map { SlackElements.line("📎 \($0) (not uploaded)") }
        }
        return LaidOutText(joining: [
            LaidOutText(title).marked(.title), LaidOutText(message), LaidOutText(HookText.lines(files)).marked(.footer),
        ]).marked(.card, color: kind?.color)
    }

    private static func kind(_ payload: JSONObject) -> (light: String, color: String?)? {
        payload["type"]?.asString.flatMap { Self.kinds[$0] }
    }
}
