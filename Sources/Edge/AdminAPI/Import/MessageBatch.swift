import ChatModel
import ClientProtocol
import ClusterModel
import JSON
import RouteKit
import UseCases

/// The body of `POST /v1/admin/import/channels/{id}/messages`. A bad message is rejected alone.
struct MessageBatch: Sendable {
    struct Item: Sendable {
        /// Its place in the request.
        let index: Int
        var message: ImportedMessage
        /// False for a sender, which has no account.
        let hasAccount: Bool
    }

    /// The clocks of the export's source and of this node may differ so much.
    private static let skewMilliseconds: Int64 = 60_000
    private static let iconBytesMax = 1_024

    private(set) var items: [Item] = []
    private(set) var rejected: [(index: Int, detail: String)] = []
    private(set) var droppedReactions: UInt32 = 0

    private let keepsStamps: Bool

    /// - Parameter keepsStamps: false before data version 5.
    init(_ object: JSONObject, now: Timestamp, keepsStamps: Bool) throws(Problem) {
        self.keepsStamps = keepsStamps
        var body = FieldReader(object)
        let objects = body.objects("messages", countMax: ImportLimits.messagesMax)
        if let problem = body.problem { throw problem }
        for (index, object) in objects.enumerated() {
            var fields = FieldReader(object)
            if let item = self.item(index, &fields, now: now) {
                self.items.append(item)
            } else {
                self.rejected.append((index, fields.complaint))
            }
        }
    }

    /// Everybody who must have an account.
    var users: Set<UserID> {
        var users: Set<UserID> = []
        for item in self.items {
            if item.hasAccount { users.insert(item.message.author) }
            if let user = item.message.pin?.user, user != item.message.author { users.insert(user) }
            for reaction in item.message.reactions { users.formUnion(reaction.users) }
        }
        return users
    }

    /// Rejects the messages of these users, and drops their reactions. Their pins become the author's.
    mutating func remove(_ strangers: Set<UserID>) {
        guard !strangers.isEmpty else { return }
        var kept: [Item] = []
        for var item in self.items {
            guard !strangers.contains(item.message.author) else {
                self.rejected.append((item.index, "user_id names no account"))
                continue
            }
            if let pin = item.message.pin, strangers.contains(pin.user) {
                item.message.pin = .init(by: item.message.author, at: pin.at)
            }
            item.message.reactions = item.message.reactions.map { reaction in
                self.droppedReactions += UInt32(reaction.users.count(where: strangers.contains))
                return .init(emoji: reaction.emoji, users: reaction.users.filter { !strangers.contains($0) })
            }
            kept.append(item)
        }
        self.items = kept
        self.rejected.sort { $0.index < $1.index }
    }

    // MARK: One message

    private mutating func item(_ index: Int, _ fields: inout FieldReader, now: Timestamp) -> Item? {
        let position = Self.position(&fields)
        if let position, position.at > now.advanced(byMilliseconds: Self.skewMilliseconds) {
            // It would make every message of a later export look old.
            fields.refuse("at", .inFuture)
        } else if let position, let last = self.items.last, position <= last.message.position {
            fields.refuse("at", .invalid("and n must be greater than those of the message before"))
        }
        let hasAccount = !fields.has("sender")
        let sender = hasAccount ? nil : fields.nested("sender", fields.object["sender"], Self.sender)
        let author: UserID? = hasAccount ? fields.importedID("user_id") : sender?.author
        let content = Self.content(&fields, sender: sender?.attachment)
        let root = fields.has("root") ? fields.nested("root", fields.object["root"], Self.position) : nil
        guard let position, let author else { return nil }
        var message = ImportedMessage(position, by: author, content)
        message.root = root
        message.isAlsoInChannel = fields.optionalFlag("also_in_channel") == true
        message.isDeleted = fields.optionalFlag("deleted") == true
        // Such a message could never be pinned, unpinned or edited.
        if content.text.isEmpty, content.files.isEmpty, !message.isDeleted {
            fields.refuse("text", .emptyWithoutFiles)
        }
        message.editedAt = fields.optionalMilliseconds("edited_at").map { min($0, now) }
        if fields.has("pin") {
            message.pin = fields.nested("pin", fields.object["pin"]) { pin in
                let user: UserID? = pin.has("user_id") ? pin.importedID("user_id") : nil
                return .init(by: user ?? author, at: min(pin.optionalMilliseconds("at") ?? position.at, now))
            }
        }
        let reactions = Self.list("reactions", &fields) { reaction -> ImportedMessage.Reaction? in
            let users = reaction.importedUserIDs(count: 0...RestBody.bytesMax)
            return reaction.string("emoji").map { .init(emoji: $0, users: users) }
        }
        let stamp = fields.microseconds().map { SourceStamp(microseconds: $0) }
        guard fields.errors.isEmpty else { return nil }
        message.reactions = self.fitting(reactions)
        // The text of a deleted message must not reach the log.
        if message.isDeleted { message.content = MessageContent(plain: "", clientID: nil, thread: nil) }
        if self.keepsStamps { message.content.clientID = stamp?.clientID }
        return Item(index: index, message: message, hasAccount: hasAccount)
    }

    static func position(_ fields: inout FieldReader) -> ImportPosition? {
        let (at, number) = (fields.milliseconds("at"), fields.integer("n", in: 0...Int64(UInt32.max), default: 0))
        guard let at, let number else { return nil }
        return ImportPosition(at: at, number: UInt32(number))
    }

    /// As an incoming webhook's message: its author has no account, and an attachment has the name.
    private static func sender(_ fields: inout FieldReader) -> (author: UserID, attachment: JSONValue)? {
        guard let given = fields.string("name") else { return nil }
        let name = ManagedProfile.displayName(given) ?? "Bot"
        let hook: HookID = ImportActions.id(for: name)
        var members: [JSONObject.Member] = [
            .init(name: "hook_id", value: .string(hook.description)), .init(name: "name", value: .string(name)),
            .init(name: "type", value: .string("sender")),
        ]
        if let icon = fields.optionalString("icon_url"), icon.fits(1...Self.iconBytesMax) {
            members.append(.init(name: "icon", value: .string(icon)))
        }
        return (hook.author, .object(JSONObject(members)))
    }

    private static func content(_ fields: inout FieldReader, sender: JSONValue?) -> MessageContent {
        let text = fields.optionalString("text") ?? ""
        if !text.fits(0...MessageContent.textBytesMax) {
            fields.refuse("text", .tooLong(max: MessageContent.textBytesMax, .bytes))
        }
        let mentions = Self.list("mentions", &fields, Self.mention).filter { Mention.areWellFormed([$0]) }
        var broadcast: Broadcast?
        switch fields.optionalString("broadcast") {
        case "channel": broadcast = .channel
        case "here": broadcast = .here([])
        case nil: break
        default: fields.refuse("broadcast", .notAllowedValue("must be channel or here"))
        }
        let names = fields.optionalStrings("files") ?? []
        let files = names.compactMap { FileID($0) }.map { AttachedFile($0) }
        if files.count != names.count || files.count > MessageContent.filesMax {
            fields.refuse("files", .invalidList(max: MessageContent.filesMax, "file ids"))
        }
        return MessageContent(
            text: text, clientID: nil, thread: nil, mentions: Array(mentions.prefix(MessageContent.mentionsMax)),
            broadcast: broadcast, files: files, attachments: Self.attachments(&fields, sender: sender))
    }

    private static func mention(_ fields: inout FieldReader) -> Mention? {
        guard let name = fields.string("name") else { return nil }
        if fields.has("channel_id") { return fields.importedID("channel_id").map { Mention(channel: $0, name: name) } }
        guard TextRule.username.complaint(about: name) == nil else {
            fields.refuse("name", .invalidFormat("must be a username"))
            return nil
        }
        return fields.importedID("user_id").map { Mention(user: $0, name: FoldedName.username(name)) }
    }

    private static func attachments(_ fields: inout FieldReader, sender: JSONValue?) -> String {
        let given = Self.list("attachments", &fields) { JSONValue.object($0.object) }
        let all = (sender.map { [$0] } ?? []) + given
        guard !all.isEmpty else { return "" }
        var writer = JSONWriter()
        writer.value(JSONValue.array(all).canonical)
        if writer.bytes.count > MessageContent.attachmentsBytesMax {
            fields.refuse("attachments", .tooLong(max: MessageContent.attachmentsBytesMax, .bytes))
        }
        return String(decoding: writer.bytes, as: UTF8.self)
    }

    /// An optional list of objects.
    private static func list<Value>(
        _ field: String, _ fields: inout FieldReader, _ read: (inout FieldReader) -> Value?
    ) -> [Value] {
        guard fields.has(field) else { return [] }
        guard let items = fields.object[field]?.asArray else {
            fields.refuse(field, .wrongType("a list of objects"))
            return []
        }
        return items.enumerated().compactMap { fields.nested("\(field)[\($0)]", $1, read) }
    }

    /// Reactions beyond the limits are counted, and do not cost the message.
    private mutating func fitting(_ reactions: [ImportedMessage.Reaction]) -> [ImportedMessage.Reaction] {
        var room = ImportedMessage.reactionsMax
        var kept: [ImportedMessage.Reaction] = []
        for reaction in reactions {
            let fits = kept.count < ImportedMessage.emojiMax && reaction.emoji.fits(1...FormLimits.emojiBytesMax)
            let users = Array(reaction.users.prefix(fits ? room : 0))
            room -= users.count
            self.droppedReactions += UInt32(reaction.users.count - users.count)
            if !users.isEmpty { kept.append(.init(emoji: reaction.emoji, users: users)) }
        }
        return kept
    }
}
