import ChatModel
import ChatService
import ClusterModel
import HookPayloads
import JSON
import RouteKit
import SlackAPI
import SlackFormat
import UseCases

/// The answers of outgoing webhooks' receivers, as Slack's and Mattermost's take them.
package enum HookAnswers {
    /// As `read`, and `thread_ts` can also be a `ts` in Slack's form.
    package static func reader(_ actions: ChatActions) -> HookAnswerReader {
        { answer, hook, event in
            let read = Self.read(answer, of: hook, to: event, accounts: actions.chat.directory.accounts)
            guard case .message(var content) = read, content.thread == nil,
                let ts = (try? HookBody.arguments(answer, contentType: "application/json"))?["thread_ts"]?.asString
            else { return read }
            // An answer is not lost because its thread cannot be found.
            let slack = SlackActions(actions, as: Principal(hook.createdBy, as: .member), baseURL: "")
            let named = try? await slack.find(ts, in: event.channel)
            content.thread = named.map { $0.content.thread ?? $0.id }
            return .message(content)
        }
    }

    /// It can mention users, but `<!channel>` and `<!here>` stay words.
    package static func read(_ answer: [UInt8], of hook: OutgoingHook, to event: DurableEvent, accounts: AccountTable)
        -> AnswerContent
    {
        guard answer.count < OutgoingPost.messageBytesMax else {
            let kibibytes = OutgoingPost.messageBytesMax / 1_024
            return .unusable("The response was not posted: it is longer than \(kibibytes) KiB.")
        }
        guard let object = try? HookBody.arguments(answer, contentType: "application/json"),
            ["text", "attachments", "blocks"].contains(where: { (object[$0] ?? .null) != .null }), !object.saysNothing
        else { return .nothing }
        let post: HookPost
        do throws(HookRefusal) {
            guard let read = try HookRequest(.slack, body: answer).post(names: MrkdwnNames(accounts)) else {
                return .nothing
            }
            // The log takes one response for each event.
            post = read.inOneMessage
        } catch {
            return .unusable("The response was not posted: \(error.detail)")
        }
        let name = hook.name.isEmpty ? "Webhook" : hook.name
        return .message(
            MessageContent(
                text: post.text, clientID: nil, thread: Self.thread(object, post, event),
                mentions: post.mentions(among: accounts),
                attachments: post.attachments(hook.id, name: name)))
    }

    /// Mattermost's `comment` answers the event's message; Slack's `thread_ts` names one.
    private static func thread(_ object: JSONObject, _ post: HookPost, _ event: DurableEvent) -> MessageID? {
        if object["response_type"]?.asString == "comment", case .messageCreated(let content) = event.body {
            return content.thread ?? event.messageID
        }
        let thread = post.thread.flatMap { MessageID($0) }
        if thread == event.messageID, case .messageCreated(let content) = event.body { return content.thread ?? thread }
        return thread?.channel == event.channel ? thread : nil
    }
}

extension JSONObject {
    /// Slack's way to answer nothing is an empty text.
    fileprivate var saysNothing: Bool {
        self["text"]?.asString == "" && self["attachments"] == nil && self["blocks"] == nil
    }
}
