import ChatModel
import ClientProtocol

// What the contract says of files.

extension RouteDoc {
    private static let file = Parameter.path("id", .id(FileID.self), "The file.")
    private static let begun = Schema.object([.init("file", .ref(.file)), .init("upload", .ref(.upload))])

    private static let fileFields: [Schema.Field] = [
        .init(
            "name",
            .described(.text(1...FileRecord.nameBytesMax), "Folders before it are left out; no control characters.")),
        .init("size", .described(.count, "Bytes.")),
        .optional("content_type", .text(1...FileRecord.typeBytesMax)),
        .optional("sha256", .described(.text(pattern: "^[0-9A-Fa-f]{64}$"), "Of all bytes; other bytes are refused.")),
    ]

    static let createFile = RouteDoc(
        "createFile", .files, "Announces a file of a channel, a picture of oneself or a custom emoji.",
        body: .json(
            .anyOf([
                .object(Self.fileFields + [.init("channel_id", .id(ChannelID.self))]),
                .object(Self.fileFields + [.init("purpose", .choice(["avatar", "emoji"]))]),
            ])),
        answers: [.created(Self.begun, "The file, and where its bytes are to be sent.")],
        refusals: [
            .notFound, .forbidden, .quota, .channelArchived, .userDeactivated, .alreadyExists, .tooLarge,
            .unsupportedVersion,
        ])

    static let resumeFile = RouteDoc(
        "resumeFile", .files, "A new address for an upload, to go on after a break or at another node.", [Self.file],
        answers: [.ok(Self.begun, "The file, and where the rest is to be sent.")], refusals: [.conflict])

    static let completeFile = RouteDoc(
        "completeFile", .files, "Says that all bytes have been sent. From then on a message may carry the file.",
        [Self.file], answers: [.ok(.ref(.file), "The file, which is checked next.")], refusals: [.invalid])

    static let getFile = RouteDoc(
        "getFile", .files, "What there is of a file.", [Self.file, .consistency], answers: [.ok(.ref(.file))])

    static let deleteFile = RouteDoc(
        "deleteFile", .files, "Removes a file for ever: one's own, or as a moderator.", [Self.file],
        answers: [.noContent])

    static let rescanFile = RouteDoc(
        "rescanFile", .files, "Has a file checked again that the virus scanner has refused.", [Self.file],
        answers: [.noContent])

    private static let address = Schema.object([.init("url", .uri), .init("expires_at", .time)])
    private static let found = Answer(status: 302, summary: "To the bytes.", schema: nil, contentType: "")
    private static let addressed: [Parameter] = [
        Self.file,
        .query("redirect", .bool, "False: a 200 with the address, for pages. True when absent."),
        .query("attachment", .bool, "Whether a browser is to save it, also where it could be shown."),
        .consistency,
    ]

    static let downloadFile = RouteDoc(
        "downloadFile", .files, "Leads to a file's bytes.", Self.addressed,
        answers: [.ok(Self.address, "Good for an hour at least."), Self.found],
        refusals: [.scanning, .infected, .unscanned, .conflict])

    static let getThumbnail = RouteDoc(
        "getThumbnail", .files, "Leads to a small picture of a file.", Self.addressed,
        answers: [.ok(Self.address, "Good for an hour at least."), Self.found],
        refusals: [.scanning, .infected, .unscanned, .conflict])

    static let listFiles = RouteDoc(
        "listFiles", .files, "The files of a channel's messages, newest first.",
        [.channel, .query("query", .text(bytesMax: FileRecord.nameBytesMax), "A part of their names.")]
            + Parameter.page,
        answers: [.ok(.list(.file))])

    private static let usage: [Schema.Field] = [
        .init("used", .described(.count, "Bytes, those of uploads that are not complete included.")),
        .init("quota", .nullable(.described(.count, "Bytes; null where there is no limit."))),
    ]

    static let getFileUsage = RouteDoc(
        "getFileUsage", .files, "What one's files take, and for administrators what all files take.",
        answers: [
            .ok(.object(Self.usage + [.init("workspace", .nullable(.described(.object(Self.usage), "Of everybody.")))]))
        ])

    static let searchFiles = RouteDoc(
        "searchFiles", .search,
        "Files of one's channels by a part of their names: one page, the newest first, whatever `sort` and `has` say.",
        RouteDoc.searched + [.limit],
        answers: [
            .ok(
                .object([
                    .init(
                        "items",
                        .array(
                            .object([
                                .init("file", .ref(.file)),
                                .init("highlight", .described(.text, "HTML: the name, what was found in `<mark>`.")),
                            ]))),
                    .init("next_cursor", .null),
                ]))
        ])

    static let getMedia = RouteDoc(
        "getMedia", .files, "The picture of a person, or a custom emoji. It never changes.", [Self.file],
        answers: [
            .init(status: 200, summary: "The picture.", schema: .text, contentType: "image/*")
        ], refusals: [.scanning, .overloaded, .unavailable, .notReady])
}
