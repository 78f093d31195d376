import JSON
import SlackFormat

extension HookPost {
    /// Translates a message in Slack's format. One that a webhook could not send, because it has too many attachments,
    /// loses only the layout of its cards.
    init(imported message: JSONObject, names: MrkdwnNames, dialect: MrkdwnContext.Dialect) {
        if let post = try? HookPost(wholeSlack: message, names: names, dialect: dialect) {
            self = post
            return
        }
        let json = ExportJSON(.object(message))
        var context = MrkdwnContext(names: names, dialect: dialect)
        let text = MrkdwnText.translated(json["text"].text ?? "", &context)
        let cards = json["attachments"].items.compactMap {
            try? HookPost(
                wholeSlack: ExportJSON.object(["attachments": .array([$0.value])]), names: names, dialect: dialect)
        }
        self.init(([text] + cards.map(\.text)).filter { !$0.isEmpty }.joined(separator: "\n"))
        self.mentioned = context.mentioned + cards.flatMap(\.mentioned)
        self.call = context.call
    }
}
