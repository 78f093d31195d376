// What the contract says of Slack's Web API. The arguments are Slack's: those that are not told here are ignored.

import RouteKit

extension RouteDoc {
    /// The methods whose arguments are described here.
    static let slackMethods: [(name: String, doc: RouteDoc)] = [
        ("auth.test", .testSlackToken), ("chat.postMessage", .postAsSlack), ("chat.update", .updateAsSlack),
        ("chat.delete", .deleteAsSlack), ("files.getUploadURLExternal", .beginSlackUpload),
        ("files.completeUploadExternal", .completeSlackUpload),
    ]

    private static let id = Schema.described(.text, "Roost's id, or Slack's form of it for an app's token.")
    private static let timestamp = Schema.described(.text, "A message's id, or its Slack `ts` for an app's token.")

    private static let channel = Schema.Field(
        "channel", .described(.text, "A channel id or name, or a user id or `@username` for a direct message."))
    private static let text = Schema.Field.optional("text", .text)
    private static let token = Schema.Field.optional(
        "token", .described(.text, "The token, if there is no `Authorization` header."))
    private static let ts = Schema.Field("ts", RouteDoc.timestamp)

    private static func slack(
        _ operation: String, _ summary: String, _ parameters: [Parameter] = [], body: Body, _ fields: [Schema.Field]
    ) -> RouteDoc {
        let answer = Schema.object(
            [.init("ok", .bool), .sometimes("error", .described(.text, "The Slack error code."))] + fields)
        return RouteDoc(
            operation, .bots, summary, parameters, body: body,
            answers: [
                .ok(answer, "The result. On failure, `ok` is false."), .json(429, answer, "`ratelimited`"),
                .json(503, answer, "`service_unavailable`, or `internal_error` if the call may have been applied"),
            ])
    }

    private static let message: [Schema.Field] = [
        .sometimes("channel", RouteDoc.id), .sometimes("ts", RouteDoc.timestamp),
        .sometimes(
            "message",
            .object([
                .init("type", .choice(["message"])), .init("user", RouteDoc.id), .init("text", .text),
                .init("ts", RouteDoc.timestamp), .sometimes("thread_ts", RouteDoc.timestamp),
            ])),
    ]

    static let callSlackMethod = Self.slack(
        "callSlackMethod", "Call any other method of Slack's Web API, with Slack's arguments and results.",
        [
            .path(
                "method", .text, "The method, such as `users.info`. An unknown one is the error `unknown_method`.",
                example: "users.info")
        ],
        body: .init(schema: .object([token]), isRequired: false, isForm: true), [])

    static let testSlackToken = Self.slack(
        "testSlackToken", "Identify a token's owner (Slack's `auth.test`).",
        body: .init(schema: .object([token]), isRequired: false, isForm: true),
        [
            .sometimes("url", .uri), .sometimes("team", .text), .sometimes("user", .text),
            .sometimes("user_id", RouteDoc.id), .sometimes("bot_id", RouteDoc.id),
        ])

    static let postAsSlack = Self.slack(
        "postAsSlack", "Post a message with text, attachments or blocks (Slack's `chat.postMessage`).",
        body: .jsonOrForm([
            channel, text, token, .optional("thread_ts", RouteDoc.timestamp), .optional("markdown_text", .text),
        ]
        ), message)

    static let updateAsSlack = Self.slack(
        "updateAsSlack", "Edit a message (Slack's `chat.update`).", body: .jsonOrForm([channel, ts, text, token]),
        [.sometimes("text", .text)] + message)

    static let deleteAsSlack = Self.slack(
        "deleteAsSlack", "Delete a message (Slack's `chat.delete`).", body: .jsonOrForm([channel, ts, token]),
        Array(message.prefix(2)))

    static let beginSlackUpload = Self.slack(
        "beginSlackUpload", "Get a URL to POST a file to (Slack's `files.getUploadURLExternal`).",
        body: .jsonOrForm([
            .init("filename", .text), .init("length", .described(.count, "The file size in bytes.")), token,
        ]),
        [.sometimes("upload_url", .uri), .sometimes("file_id", RouteDoc.id)])

    static let completeSlackUpload = Self.slack(
        "completeSlackUpload", "Complete uploads and post the files (Slack's `files.completeUploadExternal`).",
        body: .jsonOrForm([
            .init("files", .described(.text, "A JSON array of objects, each with the `id` of a file.")),
            .init(
                "channel_id",
                .described(.text, "A channel id or name, or a user id or `@username` for a direct message.")),
            .optional("initial_comment", .text), .optional("thread_ts", RouteDoc.timestamp), token,
        ]),
        [.sometimes("files", .array(.object([.init("id", RouteDoc.id), .init("title", .text)])))])
}
