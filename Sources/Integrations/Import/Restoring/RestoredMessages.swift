import ChatModel
import ClientProtocol
import ClusterModel
import JSON
import SlackFormat

/// Turns the messages of a restore point into those of an import, in their order.
///
/// A message's place depends only on the point, so a repeated run adds nothing twice.
struct RestoredMessages: Sendable {
    private let accounts: [UserID: AccountKind]
    private let redactions: [UserID: Timestamp]
    private var last: MessagePlace = MessagePlace(at: 0, n: -1)
    private var roots: [UInt64: MessagePlace] = [:]

    init(accounts: [UserID: AccountKind], redactions: [UserID: Timestamp]) {
        self.accounts = accounts
        self.redactions = redactions
    }

    func isRedacted(_ user: UserID, in view: MessageView) -> Bool {
        self.redactions[user].map { view.createdAt <= $0 } ?? false
    }

    /// The result has no files yet.
    mutating func next(_ view: MessageView) -> OutgoingMessage {
        let at = max(view.createdAt.milliseconds, self.last.at)
        self.last = MessagePlace(at: at, n: at == self.last.at ? self.last.n + 1 : 0)
        if view.thread != nil { self.roots[view.id.seq] = self.last }

        let (content, account) = (view.content, self.accounts[view.author])
        let origin = MessageOrigin(of: view, account: account)
        let sender = origin.sender(in: content)
        let author: OutgoingMessage.Author =
            account != nil
            ? .user(view.author)
            : .sender(name: sender?["name"]?.asString ?? "Unknown", icon: sender?["icon"]?.asString)
        var message = OutgoingMessage(place: self.last, author: author, part: MessagePart(post: HookPost("")))
        message.root = content.thread.flatMap { self.roots[$0.seq] }
        message.isAlsoInChannel = content.isAlsoInChannel
        message.isDeleted = view.deletedAt != nil || self.isRedacted(view.author, in: view)
        guard !message.isDeleted else { return message }

        message.part.post.text = content.text
        message.part.post.call = content.broadcast.map { $0 == .channel ? .channel : .here }
        message.mentions = content.mentions.filter {
            $0.channel != nil || TextRule.username.complaint(about: $0.name) == nil
        }
        message.editedAt = view.editedAt?.milliseconds
        message.pin = view.pinnedAt.map { (nil, $0.milliseconds) }
        message.reactions = view.reactions.map { group in
            let users = group.users.filter { !self.isRedacted($0, in: view) }
            return OutgoingMessage.Reaction(
                emoji: group.emoji, users: Array(users.prefix(ImportedMessage.reactionsMax)))
        }
        // The text is empty if there are no attachments. The server writes a webhook's sender again.
        let attachments = (try? JSONValue(parsing: origin.attachments(of: content), limits: .stored))?.asArray ?? []
        let dropped: [ServerAttachment] = account == nil ? [.call, .sender] : [.call]
        message.copiedAttachments = attachments.filter { item in
            !dropped.contains { $0.rawValue == item.asObject?["type"]?.asString }
        }
        return message
    }
}
