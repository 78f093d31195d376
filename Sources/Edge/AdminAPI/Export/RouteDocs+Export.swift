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
        ]),
        answers: [
            .ok(
                .object([
                    .init("token", .text), .init("expires_at", .time), .init("cluster_id", .text),
                    .init("user_id", .nullable(.id(UserID.self))),
                ]))
        ], refusals: [.unsupportedVersion])

    static let exportUsers = RouteDoc(
        "exportUsers", .administration, "List all users for an export.", [Self.export, .cursor],
        answers: [.ok(.list(.user))])

    static let exportChannels = RouteDoc(
        "exportChannels", .administration, "List an export's channels.", [Self.export, .cursor],
        answers: [.ok(.list(.channel))])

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
                ]))
        ],
        details: .init(subject: "channel"))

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
