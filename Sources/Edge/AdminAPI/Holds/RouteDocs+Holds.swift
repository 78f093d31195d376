import AuthAPI
import ChatModel
import ClientProtocol
import RouteKit

extension RouteDoc {
    static let createHold = RouteDoc(
        "createHold", .administration, "Place conversations under a legal hold.",
        body: .json([.init("name", TextRule.displayName.schema)] + Self.holdScope),
        answers: [.created(Self.holdSchema, "The new hold.")],
        refusals: [.passwordRequired, .quota, .unsupportedVersion],
        details: .init(quota: "A workspace can have at most \(Hold.countMax) holds. Add to one, or release one."),
        description: """
            Send `user_ids`, `channel_ids` or `everything`. `user_ids` covers the private channels and direct \
            messages that these people or their bots are or ever were in.
            """)

    static let listHolds = RouteDoc(
        "listHolds", .administration, "List the legal holds, newest first.", [.consistency],
        answers: [
            .ok(
                .object([
                    .init("items", .array(Self.holdSchema)),
                    .init(
                        "keeps_everything",
                        .described(
                            .bool,
                            """
                            A restore has undone a change of the holds. Retention pauses and all deleted content is kept \
                            until an administrator resumes deleting.
                            """)),
                ]))
        ], refusals: [.unsupportedVersion])

    static let getHold = RouteDoc(
        "getHold", .administration, "Get a legal hold.", [Self.holdPath, .consistency],
        answers: [.ok(Self.holdSchema)], refusals: [.unsupportedVersion], details: .init(subject: "hold"),
        description: "A hold that has ended gets 404.")

    static let changeHold = RouteDoc(
        "changeHold", .administration, "Rename a legal hold, or add to it. Nothing can be taken out.", [Self.holdPath],
        body: .json([.optional("name", TextRule.displayName.schema)] + Self.holdScope),
        answers: [.ok(Self.holdSchema, "The updated hold.")], refusals: [.passwordRequired, .unsupportedVersion],
        details: .init(subject: "hold"),
        description: """
            An addition undoes a release. Turning off `everything` or `public_channels` gets 422, and so does a \
            request that changes nothing.
            """)

    static let releaseHold = RouteDoc(
        "releaseHold", .administration, "End a legal hold in seven days, and then erase what only it has kept.",
        [Self.holdPath], body: .confirmation, answers: [.ok(Self.holdSchema, "The updated hold.")],
        refusals: [.passwordRequired, .forbidden, .unsupportedVersion],
        details: .init(subject: "hold", forbidden: "Only an administrator whom the hold does not name can release it."),
        description: "The administrators and the hold's creator are notified.")

    static let cancelHoldRelease = RouteDoc(
        "cancelHoldRelease", .administration, "Keep a legal hold that was released.", [Self.holdPath],
        body: .confirmation, answers: [.ok(Self.holdSchema, "The updated hold.")],
        refusals: [.passwordRequired, .unsupportedVersion], details: .init(subject: "hold"))

    static let resumeDeleting = RouteDoc(
        "resumeDeleting", .administration, "Resume deleting after a restore that undid a legal hold.",
        body: .confirmation, answers: [.ok(.object([.init("keeps_everything", .bool)]))],
        refusals: [.passwordRequired, .unsupportedVersion])

    private static let holdPath = Parameter.path("id", .id(HoldID.self), "The hold.")

    private static let holdScope: [Schema.Field] = [
        .optional(
            "user_ids",
            .described(
                .array(.id(UserID.self), count: 0...HoldScope.namedMax),
                "Covers the conversations that these people are or ever were in.")),
        .optional("channel_ids", .array(.id(ChannelID.self), count: 0...HoldScope.namedMax)),
        .optional("everything", .described(.bool, "Covers all conversations.")),
        .optional("public_channels", .described(.bool, "Also covers the public channels of `user_ids`.")),
        .confirmingPassword,
    ]

    private static let holdSchema = Schema.object([
        .init("id", .id(HoldID.self)),
        .init("name", .text),
        .init("user_ids", .array(.id(UserID.self))),
        .init("channel_ids", .array(.id(ChannelID.self))),
        .init("everything", .bool),
        .init("public_channels", .bool),
        .init(
            "state",
            .described(
                .choice(Hold.State.allCases.map(\.name)), "`pending` until every shard has applied the last change.")),
        .init("created_by", .id(UserID.self)),
        .init("created_at", .time),
        .init("ends_at", .nullable(.described(.time, "Null unless it is releasing."))),
        .init("channel_count", .nullable(.described(.count, "Covered conversations. Null while a shard is down."))),
        .init(
            "kept_bytes",
            .nullable(.described(.count, "Of their deleted messages and files. Null while a shard is down."))),
    ])
}
