import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel
import JSON
import Markdown
import SlackFormat
import UseCases

// Whom a text in Slack's format mentions. The translation writes references as `@name`, which is then resolved as in a
// person's message.

extension MrkdwnNames {
    /// Users by id or username, channels by id, and groups by id or handle.
    package init(_ accounts: AccountTable, groups: [UserGroup] = []) {
        self.init(
            user: { id, _ in
                (accounts.slackAliases.userID(id).flatMap { accounts[$0] }
                    ?? Self.name(id).flatMap(accounts.account(mentionedAs:)))?
                    .username
            },
            channel: { id, _ in accounts.slackAliases.channelID(id) },
            group: { id, label in
                UserGroupID(slack: id).flatMap { id in groups.first { $0.id == id }?.handle }
                    ?? accounts.slackAliases.groupHandle(id)
                    ?? label.flatMap(Self.name) ?? (id.contains(where: \.isUppercase) ? nil : Self.name(id))
            })
    }

    /// In lower case without `@`; nil if the text is not one name.
    private static func name(_ text: String) -> String? {
        guard text.utf8.count <= 64 else { return nil }
        let name = text.trimmingPrefix("@").lowercased()
        return MentionText.words("@" + name).first?.name == name ? name : nil
    }
}

extension HookPost {
    /// In canonical JSON; empty if there are none.
    package func attachments(after others: [JSONValue] = []) -> String {
        let all = others + [self.layoutAttachment].compactMap { $0 }
        guard !all.isEmpty else { return "" }
        var writer = JSONWriter()
        writer.value(JSONValue.array(all).canonical)
        return String(decoding: writer.bytes, as: UTF8.self)
    }

    /// The users that this node's copy of the directory knows. It needs no query, but finds no groups.
    package func mentions(among accounts: AccountTable) -> [Mention] {
        guard self.linksNames || !self.mentioned.isEmpty else { return [] }
        let referenced = Set(self.mentioned)
        var mentions: [Mention] = []
        for word in MentionText.words(self.text) where mentions.count < MessageContent.mentionsMax {
            guard let mention = accounts.mention(among: word.candidates),
                self.linksNames || referenced.contains(mention.name)
            else { continue }
            if !mentions.contains(mention) { mentions.append(mention) }
        }
        return mentions
    }
}

extension ChatActions {
    /// The post as a message with its mentions, as far as `actor` can see them.
    package func content(
        of post: HookPost, in channel: ChannelID, thread: MessageID?, attachments: String,
        isAlsoInChannel: Bool = false,
        by actor: Principal
    ) async -> MessageContent {
        var (mentions, broadcast) = await self.addressees(of: post, in: channel, by: actor)
        if post.call == .channel {
            broadcast = .channel
        } else if post.call == .here, broadcast == nil {
            broadcast = .here(await MessageChanges(self.chat).present(in: channel, by: actor))
        }
        return MessageContent(
            text: post.text, clientID: nil, thread: thread, mentions: mentions, broadcast: broadcast,
            attachments: attachments, isAlsoInChannel: isAlsoInChannel)
    }

    private func addressees(
        of post: HookPost, in channel: ChannelID, by actor: Principal
    ) async -> (mentions: [Mention], broadcast: Broadcast?) {
        guard post.linksNames || !post.mentioned.isEmpty else { return ([], nil) }
        let draft = MessageDraft(
            channel: channel, content: MessageContent(plain: post.text, clientID: nil, thread: nil))
        do throws(ServiceError) {
            let content = try await MessageChanges(self.chat).addressed(draft, by: actor).content
            if post.linksNames { return (content.mentions, content.broadcast) }
            let referenced = Set(post.mentioned)
            return (content.mentions.filter { referenced.contains(String($0.name.trimmingPrefix("@"))) }, nil)
        } catch {
            // An alert must not be lost because the directory is unavailable.
            return (post.mentions(among: self.chat.directory.accounts), nil)
        }
    }
}
