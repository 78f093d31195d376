import ChatModel
import ClientProtocol

// What the contract says of outgoing webhooks.

extension RouteDoc {
    private static let hook = Parameter.path("id", .id(HookID.self), "The webhook.")
    private static let delivery = Parameter.path("delivery", .text, "The delivery.")
    private static let events = Schema.array(.choice(EventKind.subscribable.map(\.typeName)))
    private static let channels = Schema.array(.id(ChannelID.self))

    private static let retries = Schema.described(
        .array(.integer(1...Int64(OutgoingHook.retrySecondsMax)), count: 0...OutgoingHook.retriesMax),
        "Pauses between attempts; `[]` is a single attempt.")

    private static let hookFields: [Schema.Field] = [
        .init("id", .id(HookID.self)), .init("name", .text), .init("url", .text), .init("events", events),
        .init("channel_ids", .described(.nullable(channels), "null: all public channels.")),
        .init("retry_seconds", retries), .init("post_answers", .bool),
        .init("enabled", .bool), .init("disabled_reason", .nullable(.text)), .init("created_by", .id(UserID.self)),
        .init("created_at", .time),
    ]
    private static let newHook = Schema.object(
        hookFields + [.init("secret", .described(.text, "What posts are signed with. Shown this once."))])
    private static let deliveryFields: [Schema.Field] = [
        .init("id", .described(.text, "Also the post's `webhook-id`, the same however often it is sent.")),
        .init("type", .choice(EventKind.subscribable.map(\.typeName))), .init("channel_id", .id(ChannelID.self)),
        .init("seq", .seq),
        .init("at", .time), .init("state", .choice { (state: HookDelivery.State) in state.name }),
        .init("next_attempt_at", .nullable(.time)),
        .init(
            "attempts",
            .array(
                .object([
                    .init("at", .time), .init("status", .nullable(.count)), .init("error", .nullable(.text)),
                    .init("duration_ms", .count),
                ]))),
        .init("response", .described(.text, "The first bytes of the last answer.")),
    ]
    private static let changes: [Schema.Field] = [
        .optional("name", TextRule.displayName.schema), .optional("events", events),
        .optional("channel_ids", .nullable(channels)), .optional("retry_seconds", retries),
        .optional("post_answers", .described(.bool, "Whether the text of a receiver's answer becomes a message.")),
    ]

    static let createOutgoingHook = RouteDoc(
        "createOutgoingHook", .channels, "Has the events of channels posted to an address.",
        body: .json([.init("url", .text)] + changes), answers: [.created(newHook)],
        refusals: [.notFound, .forbidden, .quota, .conflict, .unsupportedVersion])

    static let listOutgoingHooks = RouteDoc(
        "listOutgoingHooks", .channels, "The outgoing webhooks that one manages.",
        [.query("channel_id", .id(ChannelID.self), "Only those that hear this channel."), .consistency],
        answers: [
            .ok(.object([.init("items", .array(.object(hookFields))), .init("next_cursor", .nullable(.text))]))
        ], refusals: [.notFound])

    static let getOutgoingHook = RouteDoc(
        "getOutgoingHook", .channels, "An outgoing webhook.", [hook], answers: [.ok(.object(hookFields))])

    static let updateOutgoingHook = RouteDoc(
        "updateOutgoingHook", .channels, "Changes, pauses or resumes an outgoing webhook.", [hook],
        body: .json([.optional("url", .text)] + changes + [.optional("enabled", .bool)]),
        answers: [.ok(.object(hookFields))], refusals: [.forbidden, .conflict])

    static let removeOutgoingHook = RouteDoc(
        "removeOutgoingHook", .channels, "Ends an outgoing webhook, and its delivery log.", [hook],
        answers: [.noContent], refusals: [.forbidden])

    static let rotateOutgoingHook = RouteDoc(
        "rotateOutgoingHook", .channels, "Makes another secret; for a day posts carry signatures of both.", [hook],
        answers: [.ok(newHook)], refusals: [.forbidden, .conflict])

    static let pingOutgoingHook = RouteDoc(
        "pingOutgoingHook", .channels, "Posts a `ping` at once and tells what came back.", [hook],
        answers: [
            .ok(
                .object([
                    .init("status", .nullable(.count)), .init("error", .nullable(.text)), .init("duration_ms", .count),
                    .init("response", .text),
                ]))
        ])

    static let listDeliveries = RouteDoc(
        "listDeliveries", .channels, "What was posted, newest first: the last 1,000 of each shard.",
        [
            hook, .query("day", .string(TextForm(format: "date")), "Of this day, in UTC."),
            .query("state", .choice { (state: HookDelivery.State) in state.name }, "Only these."), .limit, .cursor,
        ],
        answers: [
            .ok(.object([.init("items", .array(.object(deliveryFields))), .init("next_cursor", .nullable(.text))]))
        ])

    static let getDelivery = RouteDoc(
        "getDelivery", .channels, "One delivery with its payload.", [hook, delivery],
        answers: [.ok(.object(deliveryFields + [.init("payload", .any)]))])

    static let redeliver = RouteDoc(
        "redeliver", .channels, "Posts an event once more, under its old id.", [hook, delivery],
        answers: [.json(202, .object(deliveryFields), "It is posted at once.")], refusals: [.conflict, .quota])

    static let redeliverFailed = RouteDoc(
        "redeliverFailed", .channels, "Posts once more what failed in a time, 1,000 events at most.", [hook],
        body: .json([.init("since", .time), .optional("until", .time)]),
        answers: [.json(202, .object([.init("count", .count)]), "They are posted at once.")],
        refusals: [.conflict, .quota])
}
