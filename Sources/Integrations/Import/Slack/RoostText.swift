import JSON
import SlackFormat

/// Reads `roost_text`, in which Roost's own exports keep the Markdown that `mrkdwn` cannot express.
///
/// It is a list of strings, with an object for each mention: its `text`, and a `user`, `channel` or `broadcast`.
enum RoostText {
    static func content(_ parts: [ExportJSON], layout: ExportJSON, names: any ImportNames) -> ExportContent {
        var content = ExportContent(HookPost(""))
        for part in parts {
            var text = part.value.asString ?? part["text"].text ?? ""
            if let key = part["user"].text, let name = names.username(of: key) {
                if text.lowercased() != "@\(name)" { text = "@\(name)" }
                content.people.append(key)
            } else if let key = part["channel"].text, let id = names.channelID(of: key) {
                if text == names.channelName(of: key).map({ "#\($0)" }) {
                    content.channels.append(key)
                } else {
                    text = "<#\(id)>"
                }
            } else if let broadcast = part["broadcast"].text, content.post.call != .channel {
                content.post.call = broadcast == "here" ? .here : .channel
            }
            content.post.text += text
        }
        content.post.restoreLayout(from: layout.value)
        return content
    }
}
