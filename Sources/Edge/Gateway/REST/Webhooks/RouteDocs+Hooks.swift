import ChatModel
import ClientProtocol
import HookPayloads

// What the contract says of incoming webhooks.

extension RouteDoc {
    private static let hook = Parameter.path("id", .text, "The webhook.")
    private static let hookFields: [Schema.Field] = [
        .init("id", .text), .init("channel_id", .id(ChannelID.self)), .init("name", .text),
    ]
    private static let newHook = Schema.object(
        hookFields + [
            .init("token", .described(.text, "Shown this once.")),
            .init("url", .described(.text, "Where tools post: the address that ends with the token.")),
        ])

    static let createHook = RouteDoc(
        "createHook", .channels, "Makes an address under which a tool posts into a channel.",
        body: .json([.init("channel_id", .id(ChannelID.self)), .init("name", TextRule.displayName.schema)]),
        answers: [.created(newHook)], refusals: [.notFound, .forbidden, .quota, .channelArchived, .alreadyExists])

    static let listHooks = RouteDoc(
        "listHooks", .channels, "The incoming webhooks of a channel, for its owners.",
        [.required("channel_id", .id(ChannelID.self), "The channel."), .consistency],
        answers: [
            .ok(
                .object([
                    .init(
                        "items",
                        .array(
                            .object(
                                hookFields + [.init("created_by", .id(UserID.self)), .init("created_at", .time)]))),
                    .init("next_cursor", .nullable(.text)),
                ]))
        ],
        refusals: [.notFound, .forbidden])

    static let rotateHook = RouteDoc(
        "rotateHook", .channels, "Gives a webhook another token; the old one ends at once.", [hook],
        answers: [.ok(newHook, "The new address.")], refusals: [.forbidden])

    static let endHook = RouteDoc(
        "endHook", .channels, "Ends a webhook at once.", [hook], answers: [.noContent], refusals: [.forbidden])

    static func postByHook(_ format: HookFormat) -> RouteDoc {
        let (name, summary) =
            switch format {
            case .slack: ("postByHook", "Takes what Slack's incoming webhooks take, and payloads of known tools.")
            case .github: ("postByHookOfGitHub", "Takes GitHub's events.")
            case .alertmanager: ("postByHookOfAlertmanager", "Takes Alertmanager's alerts.")
            case .grafana: ("postByHookOfGrafana", "Takes Grafana's alerts.")
            }
        return self.postByHook(name, summary)
    }

    static let postByMattermostHook = postByHook(
        "postByHookOfMattermost", "The same webhook where Mattermost's clients look for it.")

    private static func postByHook(_ name: String, _ summary: String) -> RouteDoc {
        func word(_ status: Int, _ summary: String) -> Answer {
            Answer(status: status, summary: summary, schema: .text, contentType: "text/plain")
        }
        return RouteDoc(
            name, .messages, summary, [.path("token", .text, "What the webhook's address ends with.")],
            body: .jsonOrForm([.optional("text", .text)]),
            answers: [
                word(200, "`ok`"), word(400, "`invalid_payload`, `no_text` or `too_many_attachments`"),
                word(401, "`invalid_signature`"), word(404, "`no_service`"), word(410, "`channel_is_archived`"),
                word(429, "`rate_limited`"),
            ],
            refusals: [.unavailable, .overloaded, .outcomeUnknown, .diskFull, .quota])
    }
}
