import ChatModel
import ClientProtocol
import HookPayloads

/// A message as a bot has written it, translated and ready to be posted.
package struct SlackDraft: Sendable {
    package var post: HookPost

    package init(_ post: HookPost) { self.post = post }

    /// - Parameter arguments: those of `chat.postMessage`.
    init(_ arguments: JSONObject, names: MrkdwnNames, isApp: Bool) throws {
        self.post = try HookPost(slack: arguments, names: names)
    }

    /// What `MessageContent.attachments` holds for it.
    var attachments: String { self.post.attachments() }

    /// The fields of Slack's message object that were stored as the app sent them.
    static func storedFields(of content: MessageContent) -> JSONObject { JSONObject() }
}
