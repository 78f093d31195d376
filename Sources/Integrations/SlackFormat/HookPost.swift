import ChatModel
import JSON
import Markdown

/// What an incoming hook's request becomes: a message in our Markdown.
package struct HookPost: Hashable, Sendable {
    /// 1–16,384 bytes.
    package var text: String
    /// Where the text has attachments, fields and footers.
    var layout: [LayoutPart] = []
    /// Whom the sender calls by `<!channel>` or `<!here>`.
    package var call: Call?
    /// The users and groups that the sender mentions by reference. The text has them as `@name`.
    package var mentioned: [String] = []
    /// Whether a bare `@name` is a mention too, as in a person's message.
    package var linksNames = false
    /// The rest of a text that is too long for one message. They belong in this message's thread.
    package var continuations: [HookPost] = []
    /// What the sender wants to be called in this message.
    package var senderName: String?
    /// An emoji's name, or the address of a picture.
    package var senderIcon: String?
    /// The message that it answers, as the sender wrote it.
    package var thread: String?

    package enum Call: Hashable, Sendable {
        case channel
        case here
    }

    package init(_ text: String) { self.text = text }

    /// The arguments of Slack's `chat.postMessage`: those of its webhooks, and no payload of another tool.
    package init(slack arguments: JSONObject, names: MrkdwnNames = MrkdwnNames()) throws(HookRefusal) {
        self = try HookPost(wholeSlack: arguments, names: names).fitting()
    }

    /// A message in Slack's format, whatever its length. The text may be empty.
    package init(
        wholeSlack message: JSONObject, names: MrkdwnNames = MrkdwnNames(), dialect: MrkdwnContext.Dialect = .mrkdwn
    ) throws(HookRefusal) {
        let message = JSONValue.object(message).printable.asObject ?? message
        self = try SlackPayload.post(message, MrkdwnContext(names: names, dialect: dialect))
    }

    package init(_ laidOut: LaidOutText) {
        let trimmed = laidOut.trimmingStart
        self.text = trimmed.text
        self.layout = trimmed.parts
    }

    /// Of one request.
    static let messagesMax = 10
    static let continuationNote = "\n\n_Continued in the thread_"
    static let shorteningNote = "\n\n_Shortened: the text was too long_"

    /// The first message, with the others as its continuations. An alert must arrive, so a text beyond them is shortened.
    package func fitting() throws(HookRefusal) -> HookPost {
        var pieces = self.pieces(max: Self.messagesMax + 1)
        if pieces.count > Self.messagesMax {
            pieces.removeLast()
            pieces[Self.messagesMax - 1].text += Self.shorteningNote
        }
        guard var first = pieces.first, !(self.layout.isEmpty && NameText.isBlank(self.text)) else { throw .noText }
        first.continuations = Array(pieces.dropFirst())
        if pieces.count > 1, self.thread == nil { first.text += Self.continuationNote }
        return first
    }

    /// The first message alone, for an edit or a reply that cannot be continued.
    package var inOneMessage: HookPost {
        guard !self.continuations.isEmpty else { return self }
        var post = self
        post.continuations = []
        if self.thread == nil { post.text.unicodeScalars.removeLast(Self.continuationNote.unicodeScalars.count) }
        post.text += Self.shorteningNote
        return post
    }
}

/// Why a request becomes no message.
package enum HookRefusal: Error, Hashable, Sendable {
    /// The body is not what the sender's address takes.
    case invalidPayload(String)
    /// Nothing in it can be shown.
    case noText
    case tooManyAttachments

    /// Slack's word for it: tools that post to Slack explain these to their users.
    package var word: String {
        switch self {
        case .invalidPayload: "invalid_payload"
        case .noText: "no_text"
        case .tooManyAttachments: "too_many_attachments"
        }
    }

    /// For a person who looks for the cause.
    package var detail: String {
        switch self {
        case .invalidPayload(let cause): cause
        case .noText: "The payload has no text, attachment or block that can be shown."
        case .tooManyAttachments: "A message can have at most \(SlackPayload.attachmentsMax) attachments."
        }
    }
}
