import ChatModel
import ClusterModel
import JSON

extension MessageView {
    /// A webhook has no account. Its name is in the message's first attachment.
    package var webhookName: String? {
        // Anyone can write such an attachment, so it counts only if it names the message's author.
        guard let sender = (try? JSONValue(parsing: Array(self.content.attachments.utf8)))?.asArray?.first?.asObject,
            sender["type"]?.asString == "sender",
            sender["hook_id"]?.asString == HookID(high: self.author.high, low: self.author.low).description
        else { return nil }
        return sender["name"]?.asString
    }
}
