import ChatModel
import ClientProtocol
import JSON
import SlackFormat

/// A message as a bot has written it, translated and ready to be posted.
package struct SlackDraft: Sendable {
    package var post: HookPost
    /// Only an app's are kept. `post` has their text, for search, notifications and simple clients.
    package private(set) var blocks = MessageBlocks(stored: "")
    private var source = AppSource()
    /// The name and icon that an app has chosen for this message.
    private var sender: JSONObject?

    package init(_ post: HookPost) { self.post = post }

    /// - Parameters:
    ///   - arguments: those of `chat.postMessage`.
    ///   - renderer: nil for a bot that is not an app.
    init(_ arguments: JSONObject, names: MrkdwnNames, renderer: BlockRenderer?) throws {
        if let renderer {
            let blocks = try Self.blocks(in: SlackArguments(arguments), renderer)
            self.blocks = blocks
            self.source = try AppSource(SlackArguments(arguments), hasBlocks: !blocks.all.isEmpty)
            self.sender = MessageSender.attachment(for: SlackArguments(arguments))
        }
        guard !self.blocks.all.isEmpty else {
            self.post = try HookPost(slack: arguments, names: names)
            return
        }
        do throws(HookRefusal) {
            self.post = try HookPost(slack: arguments, names: names).inOneMessage
        } catch .noText {
            // Such as a menu without a placeholder.
            self.post = HookPost("…")
        }
    }

    private static func blocks(in arguments: SlackArguments, _ renderer: BlockRenderer) throws(SlackRefusal)
        -> MessageBlocks
    {
        let list: JSONValue?
        do {
            list = try arguments.json("blocks")
        } catch {
            throw SlackRefusal("invalid_blocks_format", error.detail)
        }
        guard list == nil || list?.asArray != nil else {
            throw SlackRefusal("invalid_blocks_format", "'blocks' must be an array.")
        }
        let attachments = try arguments.json("attachments")?.asArray?.compactMap(\.asObject) ?? []
        guard attachments.count <= 100 else { throw SlackRefusal(anyOf: HookRefusal.tooManyAttachments) }
        let blocks: MessageBlocks
        do throws(BlocksError) {
            blocks = try MessageBlocks(
                text: arguments.text("text"), blocks: list, attachments: attachments, renderer: renderer)
        } catch {
            var refusal = SlackRefusal(error.isInAttachment ? "invalid_attachments" : "invalid_blocks", error.detail)
            refusal.fields = JSONObject(fields: ["errors": [error.detail]])
            throw refusal
        }
        guard blocks.stored.utf8.count <= MessageContent.blocksBytesMax else {
            throw SlackRefusal(
                "msg_blocks_too_long",
                "The blocks and their rendered texts must fit into \(MessageContent.blocksBytesMax) bytes.")
        }
        return blocks
    }

    /// A further piece of a long text, from the same sender.
    package func continued(with piece: HookPost) -> SlackDraft {
        var draft = SlackDraft(piece)
        draft.sender = self.sender
        return draft
    }

    /// What `MessageContent.attachments` holds for it.
    var attachments: String { self.attachments(from: self.sender) }

    func attachments(from sender: JSONObject?) -> String { self.source.attachments(of: self.post, sender: sender) }

    /// The fields of Slack's message object that were stored as the app sent them.
    static func storedFields(of content: MessageContent) -> JSONObject {
        var fields = AppSource.fields(of: content)
        fields.add(contentsOf: MessageBlocks(stored: content.blocks).appFields)
        return fields
    }
}
