import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel

/// Makes the command for every new message: from REST, the socket, Slack's API, MCP, an app's response or a webhook.
///
/// A rule for all of them belongs in `check`, unless it depends on the channel's state. The channel's shard decides
/// those, in `ShardMachine+Posting.swift` and, for webhooks, in `ShardMachine+Hooks.swift`.
package struct Posting: Sendable {
    private let chat: any ChatService

    package init(_ chat: any ChatService) { self.chat = chat }

    /// Also runs when a message is scheduled. It must not wait, because the socket calls it on its event loop.
    ///
    /// - Parameter author: for a webhook's message, the webhook's creator.
    func check(_ draft: MessageDraft, by author: UserID) throws(Problem) {
        if draft.content.isAlsoInChannel, self.chat.directory.registry.activeVersion < .fourth {
            throw Problem(.unsupportedVersion)
        }
    }

    /// - Parameter key: the idempotency key of a draft that has no client id.
    package func command(for draft: MessageDraft, by actor: Principal, key: String? = nil) throws(Problem)
        -> PostMessage
    {
        try self.check(draft, by: actor.user)
        let key = (draft.content.clientID ?? key).map {
            IdempotencyKey(user: actor.user, key: $0, fingerprint: draft.fingerprint)
        }
        return PostMessage(draft.channel, try self.marked(draft.content, by: actor), by: actor, key)
    }

    /// Readers must see that an OAuth client wrote it, and not its person.
    func marked(_ content: MessageContent, by actor: Principal) throws(Problem) -> MessageContent {
        guard actor.session.isOfGrant else { return content }
        guard let grant = self.chat.directory.accounts.grant(of: actor) else { throw Problem(.sessionEnded) }
        var marked = content
        marked.via = grant.client.name
        return marked
    }

    func command(for content: MessageContent, by hook: IncomingHook, key: IdempotencyKey?) throws(Problem)
        -> PostByHook
    {
        try self.check(MessageDraft(channel: hook.channel, content: content), by: hook.record.createdBy)
        return PostByHook(hook.channel, content, secret: hook.secret, key)
    }

    /// For the response of an outgoing webhook's receiver to `event`.
    package func command(for content: MessageContent, by hook: OutgoingHook, answering event: MessageID)
        throws(Problem) -> PostHookAnswer
    {
        try self.check(MessageDraft(channel: event.channel, content: content), by: hook.createdBy)
        return PostHookAnswer(content, of: hook.id, to: event)
    }
}
