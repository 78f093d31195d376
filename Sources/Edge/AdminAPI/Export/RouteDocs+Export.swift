import ChatModel
import ClientProtocol
import RouteKit

extension RouteDoc {
    private static let export = Parameter.required("export", .text, "The `token` of an export that you started.")

    static let startExport = RouteDoc(
        "startExport", .administration, "Start an export, and record it in the audit log.",
        body: .optional([
            .optional("private", .described(.bool, "Include private channels and direct messages.")),
            .optional("username", .described(.text, "Include only this user's messages and files.")),
            .optional("hold_id", .described(.id(HoldID.self), "Export what this legal hold covers.")),
            .optional("since", .described(.time, "Leave out what is older.")),
            .optional("until", .described(.time, "Leave out what happened at this time or later.")),
            .optional("password", .described(.text, "Yours. `hold_id` needs it, unless you have just signed in.")),
        ]),
        answers: [
            .ok(
                .object([
                    .init("token", .text), .init("expires_at", .time), .init("cluster_id", .text),
                    .init("user_id", .nullable(.id(UserID.self))), .init("hold_id", .nullable(.id(HoldID.self))),
                    .init("since", .nullable(.time)), .init("until", .nullable(.time)),
                ]))
        ], refusals: [.unsupportedVersion, .conflict, .passwordRequired],
        description: """
            Send `token` as `export` to the other routes, together with your access token. It works for 24 \
            hours, only for you, and only while you are an administrator. What is outside the export gets 404. \
            The ordinary rate limit does not apply. Follow `next_cursor` until it is null, because a page may be \
            short or empty before the end.

            `hold_id` includes private channels, and excludes `username`. A pending hold gets 409 `conflict`.

            An export for one user withholds what that user cannot see now. Such a channel has only its `id` and \
            `type`, and its messages have no reactions, pins or reply counts. A deactivated user sees no \
            channel.
            """)

    static let exportUsers = RouteDoc(
        "exportUsers", .administration, "List all users for an export.", [Self.export, .cursor],
        answers: [.ok(.list(.user))])

    static let exportChannels = RouteDoc(
        "exportChannels", .administration, "List an export's channels.", [Self.export, .cursor],
        answers: [
            .ok(
                .object([
                    .init("items", .array(.ref(.channel))), .init("next_cursor", .nullable(.text)),
                    .sometimes("erased_users", .described(.array(Self.erasedUser), "Names that a hold has kept.")),
                ]))
        ])

    private static let erasedUser = Schema.object([
        .init("id", .id(UserID.self)), .init("username", .text), .init("display_name", .text),
        .init("email", .nullable(.text)),
    ])

    static let exportMembers = RouteDoc(
        "exportMembers", .administration, "List the members of an export's channel.", [.channel, Self.export, .cursor],
        answers: [.ok(.list(.member))],
        details: .init(subject: "channel"))

    static let exportMessages = RouteDoc(
        "exportMessages", .administration, "List the messages of an export's channel, oldest first.",
        [.channel, Self.export, .cursor],
        answers: [
            .ok(
                .object([
                    .init(
                        "items",
                        .array(
                            .object([
                                .init("message", .ref(.message)),
                                .init("mrkdwn", .described(.text, "The text as it is in a Slack export.")),
                            ]))),
                    .init("next_cursor", .nullable(.text)),
                    .sometimes("missing", .described(.array(.count), "The seqs of events that are damaged.")),
                ]))
        ],
        details: .init(subject: "channel"),
        description: """
            Reactions list all their users. Damaged history is skipped and listed in `missing`. A message that \
            is in both `items` and `missing` lacks some of the users who reacted.
            """)

    private static let actingApp = Schema.object([.init("client_name", .text), .init("grant_id", .text)])

    private static let exportedEvent = Schema.object([
        .init("event", .described(.map(.any), "As the socket sent it.")),
        .sometimes("mrkdwn", .described(.text, "Its message's text as it is in a Slack export.")),
        .sometimes("cause", .described(.text, "Why it happened, if the event's `actor_id` does not say who acted.")),
        .sometimes("previous_name", .described(.text, "The channel's name before a `channel.updated`, if known.")),
        .sometimes("via", .described(Self.actingApp, "The OAuth client that acted for the event's `actor_id`.")),
    ])

    static let exportEvents = RouteDoc(
        "exportEvents", .administration, "List the events of a held channel as they were written, oldest first.",
        [.channel, Self.export, .cursor],
        answers: [
            .ok(
                .object([
                    .init("items", .array(Self.exportedEvent)), .init("next_cursor", .nullable(.text)),
                    .init("missing", .described(.array(.count), "The seqs of events that are damaged.")),
                ]))
        ],
        details: .init(subject: "channel"),
        description: """
            Unlike the list of messages, it includes what was deleted, edited or expired under the hold. Joins \
            and leaves before `since` are included.
            """)

    static let exportFile = RouteDoc(
        "exportFile", .administration, "Download part of an export's file.",
        [
            .path("id", .id(FileID.self), "The file."), Self.export,
            .query("offset", .count, "The first byte. Default: 0."),
        ],
        answers: [
            .init(
                status: 200, summary: "At most \(ExportRoutes.exportFilePartBytes) bytes.", schema: .text,
                contentType: "application/octet-stream")
        ], refusals: [.scanning, .infected, .unscanned],
        details: .init(subject: "file"))
}
