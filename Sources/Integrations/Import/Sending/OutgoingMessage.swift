import ChatModel
import JSON
import SlackFormat

/// A message as the cluster takes it.
struct OutgoingMessage: Sendable {
    enum Author: Sendable {
        case user(UserID)
        case sender(name: String, icon: String?)
    }

    struct Reaction: Sendable {
        let emoji: String
        var users: [UserID]
    }

    let place: MessagePlace
    let author: Author
    var part: MessagePart
    /// The end of Slack's `ts`.
    var microseconds: Int64?
    var root: MessagePlace?
    var isAlsoInChannel = false
    var isDeleted = false
    var editedAt: Int64?
    var pin: (user: UserID?, at: Int64?)?
    var reactions: [Reaction] = []
    var mentions: [Mention] = []
    var fileIDs: [String] = []
    var appSource: JSONValue?
    /// Those of a message from a backup, which need no translation.
    var copiedAttachments: [JSONValue] = []
    /// The report counts a record when its last part is stored.
    var endsRecord = true

    private var attachments: [JSONValue] {
        [self.part.post.layoutAttachment, self.appSource].compactMap(\.self) + self.copiedAttachments
    }

    /// As Slack's API stores it.
    ///
    /// - Returns: false if it does not fit beside the layout and the sender.
    mutating func keep(metadata: JSONObject) -> Bool {
        self.appSource = JSONObject(fields: ["type": "app_source", "metadata": metadata]).json
        var writer = JSONWriter()
        writer.value(JSONValue.array(self.attachments))
        if writer.bytes.count > MessageContent.attachmentsBytesMax - 4_096 { self.appSource = nil }
        return self.appSource != nil
    }

    /// At least the size of its JSON, also after names of files were added to the text.
    var sizeBound: Int {
        let text = self.part.post.text.utf8.reduce(0) { $0 + ($1 < 0x20 ? 6 : 2) }
        let layout = self.attachments.isEmpty ? 0 : MessageContent.attachmentsBytesMax
        let lists = 1_200 * self.part.files.count + 400 * self.mentions.count
        let reactions = self.reactions.reduce(0) { $0 + 160 + 34 * $1.users.count }
        guard case .sender(let name, let icon) = self.author else { return 340 + text + layout + lists + reactions }
        return 340 + text + layout + lists + reactions + 6 * (name.utf8.count + (icon?.utf8.count ?? 0))
    }

    func write(to writer: inout JSONWriter) {
        writer.field("at", self.place.at)
        if self.place.n > 0 { writer.field("n", self.place.n) }
        if let microseconds { writer.field("microseconds", microseconds) }
        switch self.author {
        case .user(let id): writer.field("user_id", id)
        case .sender(let name, let icon):
            writer.object("sender") { writer in
                writer.field("name", name)
                if let icon { writer.field("icon_url", icon) }
            }
        }
        writer.field("text", self.part.post.text)
        if let root {
            writer.object("root") { writer in
                writer.field("at", root.at)
                writer.field("n", root.n)
            }
            if self.isAlsoInChannel { writer.field("also_in_channel", true) }
        }
        if self.isDeleted { writer.field("deleted", true) }
        if let editedAt { writer.field("edited_at", editedAt) }
        if let pin {
            writer.object("pin") { writer in
                if let at = pin.at { writer.field("at", at) }
                if let user = pin.user { writer.field("user_id", user) }
            }
        }
        if let call = self.part.post.call { writer.field("broadcast", call == .here ? "here" : "channel") }
        if case let attachments = self.attachments, !attachments.isEmpty {
            writer.array("attachments", attachments) { $0.value($1) }
        }
        self.writeLists(to: &writer)
    }

    private func writeLists(to writer: inout JSONWriter) {
        if !self.reactions.isEmpty {
            writer.objects("reactions", self.reactions) { writer, reaction in
                writer.field("emoji", reaction.emoji)
                writer.array("user_ids", reaction.users) { $0.value($1) }
            }
        }
        if !self.mentions.isEmpty {
            writer.objects("mentions", self.mentions) { writer, mention in
                if let channel = mention.channel {
                    writer.field("channel_id", channel)
                    writer.field("name", String(mention.name.unicodeScalars.dropFirst()))
                } else {
                    writer.field("user_id", mention.user)
                    writer.field("name", mention.name)
                }
            }
        }
        if !self.fileIDs.isEmpty { writer.array("files", self.fileIDs) { $0.value($1) } }
    }
}
