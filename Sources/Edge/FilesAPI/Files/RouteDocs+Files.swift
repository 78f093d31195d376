import ChatModel
import ClientProtocol
import RouteKit
import UseCases

// What the contract says of files.

extension RouteDoc {
    private static let file = Parameter.path("id", .id(FileID.self), "The file.")
    package static let begun = Schema.object([.init("file", .ref(.file)), .init("upload", .ref(.upload))])

    package static let fileFields: [Schema.Field] = [
        .init(
            "name",
            .described(
                .text(1...NewFile.pathBytesMax),
                "The file name, without control characters. Directories are removed. A name of more than 255 bytes is shortened."
            )),
        .init("size", .described(.count, "The file size in bytes.")),
        .optional("content_type", .text(1...FileRecord.typeBytesMax)),
        .optional(
            "sha256",
            .described(
                .text(pattern: "^[0-9A-Fa-f]{64}$"),
                "The SHA-256 of the whole file. Content that does not match is rejected.")),
    ]

    static let createFile = RouteDoc(
        "createFile", .files, "Start an upload of a channel file, an avatar or a custom emoji.",
        body: .json(
            .anyOf([
                .object(Self.fileFields + [.init("channel_id", .id(ChannelID.self))]),
                .object(Self.fileFields + [.init("purpose", .choice(["avatar", "emoji"]))]),
            ])),
        answers: [.created(Self.begun, "The file and its upload URL.")],
        refusals: [
            .notFound, .forbidden, .quota, .channelArchived, .userDeactivated, .alreadyExists, .tooLarge,
            .unsupportedVersion,
        ],
        details: .init(subject: "channel"),
        description: """
            Anyone who may read the channel may download its files. For an image that everyone can see, send a \
            `purpose` in place of `channel_id`: an `avatar` can have 10 MiB, and an `emoji` 512 KiB.

            A file that is larger than `--file-size-max` gets 413, and one that would exceed a storage quota 403 \
            `quota`. You can have 100 incomplete uploads per shard. A file that no message or profile uses is \
            deleted after 24 hours.
            """)

    static let resumeFile = RouteDoc(
        "resumeFile", .files, "Get a new upload URL to resume an upload, on any node.", [Self.file],
        answers: [.ok(Self.begun, "The file and the upload URL for the remaining bytes.")], refusals: [.conflict],
        details: .init(subject: "file", forbidden: "Only the user who started an upload can resume it."),
        description: """
            Send the rest from the offset `file.received`, with a header such as `Content-Range: bytes \
            16777216-48234495/48234496`. A range starts at a multiple of 8 MiB, no later than `received`. It \
            ends at such a multiple or at the end of the file. The node closes a connection that sends nothing \
            for a minute.
            """)

    package static let completeFile = RouteDoc(
        "completeFile", .files, "Complete an upload. The file can then be attached to a message.",
        [Self.file], answers: [.ok(.ref(.file), "The file. It is scanned next.")], refusals: [.invalid],
        details: .init(subject: "file", forbidden: "Only the user who started an upload can complete it."),
        description: """
            It checks the bytes against `size` and `sha256`, and returns 422 with the actual values if they \
            differ. It sets `content_type`, `width` and `height` from the content. It is safe to retry.
            """)

    static let getFile = RouteDoc(
        "getFile", .files, "Get a file's metadata.", [Self.file, .consistency], answers: [.ok(.ref(.file))],
        details: .init(subject: "file"))

    static let deleteFile = RouteDoc(
        "deleteFile", .files, "Delete a file permanently. Allowed for its uploader and for moderators.", [Self.file],
        answers: [.noContent], refusals: [.deleteWindowOver],
        details: .init(subject: "file", forbidden: "Only the uploader and moderators can delete a file."),
        description: """
            Its message keeps an entry with `"deleted": true`, and the channel gets `message.edited`.
            """)

    static let rescanFile = RouteDoc(
        "rescanFile", .files, "Rescan a file that the virus scanner could not scan.", [Self.file],
        answers: [.noContent],
        details: .init(subject: "file"))

    private static let address = Schema.object([
        .init("url", .uri), .init("expires_at", .time), .sometimes("too_large_to_scan", .bool),
    ])
    private static let found = Answer(status: 302, summary: "A redirect to the content.", schema: nil, contentType: "")
    private static let addressed: [Parameter] = [
        Self.file,
        .query(
            "redirect", .bool, "Set to `false` to get the URL in a 200 response instead of a redirect. Default: `true`."
        ),
        Self.attachment, .consistency,
    ]
    private static let attachment = Parameter.query(
        "attachment", .bool, "Make browsers save the file instead of displaying it.")

    static let downloadFile = RouteDoc(
        "downloadFile", .files, "Download a file.", Self.addressed,
        answers: [.ok(Self.address, "The download URL, valid for at least an hour."), Self.found],
        refusals: [.scanning, .infected, .unscanned, .conflict],
        details: .init(subject: "file"),
        description: """
            The signed URL is issued to one user. It stops working when that user may no longer see the file or \
            their session ends, as upload URLs and S3 credentials do. Requests within the same hour get the same \
            URL, so that browsers can cache images. It supports a single `Range` and conditional headers, and \
            ignores `Authorization`, so `curl -L` works.

            PNG, JPEG, GIF, WebP, AVIF, PDF, audio and video files are served inline. All other types are served \
            as `application/octet-stream` attachments.

            Behind a proxy, the URL follows `public_url`. Without that setting, the proxy must forward the \
            client's `Host` header, because the signature covers it.
            """)

    static let getThumbnail = RouteDoc(
        "getThumbnail", .files, "Download a file's thumbnail.", Self.addressed,
        answers: [.ok(Self.address, "The download URL, valid for at least an hour."), Self.found],
        refusals: [.scanning, .infected, .unscanned, .conflict],
        details: .init(subject: "file"))

    static let getFileContent = RouteDoc(
        "getFileContent", .files, "Download a file without a redirect.",
        [
            Self.file, .query("thumbnail", .bool, "Get its thumbnail. An image that has none is returned itself."),
            Self.attachment, .consistency,
        ],
        answers: [
            .init(status: 200, summary: "The content.", schema: .text, contentType: "*/*"),
            .init(status: 206, summary: "The part that `Range` names.", schema: .text, contentType: "*/*"),
            .init(status: 304, summary: "The caller's copy is current.", schema: nil, contentType: ""),
            .init(status: 412, summary: "A conditional header is not met.", schema: nil, contentType: ""),
            .init(status: 416, summary: "`Range` is outside the file.", schema: nil, contentType: ""),
        ],
        refusals: [.scanning, .infected, .unscanned, .conflict, .overloaded],
        details: .init(subject: "file"))

    static let listFiles = RouteDoc(
        "listFiles", .files, "List the files posted in a channel, newest first.",
        [
            .channel,
            .query("query", .text(bytesMax: FileRecord.nameBytesMax), "Only files whose name contains these words."),
        ]
            + Parameter.page,
        answers: [.ok(.list(.file))], refusals: [.searchBehind],
        details: .init(subject: "channel"))

    private static let usage: [Schema.Field] = [
        .init("used", .described(.count, "Bytes used, including incomplete uploads.")),
        .init("quota", .nullable(.described(.count, "The quota in bytes. Null if there is no limit."))),
    ]

    static let getFileUsage = RouteDoc(
        "getFileUsage", .files, "Get your storage usage. Administrators also get the workspace total.",
        answers: [
            .ok(
                .object(
                    Self.usage + [
                        .init("workspace", .nullable(.described(.object(Self.usage), "The total for all users.")))
                    ]))
        ])

    static let listOwnFiles: RouteDoc = RouteDoc(
        "listOwnFiles", .files, "List the files that you have uploaded to conversations, the largest first.",
        TableRequest.parameters(),
        answers: [
            .ok(
                TableRequest.schema(
                    .ref(.file), counts: ["hidden_bytes"],
                    about: "`hidden_bytes` is the size of your files in conversations that you cannot read."))
        ], refusals: [.unsupportedVersion])

    private static let partsInTexts = Parameter.query(
        "fallback", .choice(["prefix"]), "Also match parts of words inside files. In names, any part always matches.")

    static let searchFiles = RouteDoc(
        "searchFiles", .search,
        "Search files in your channels by name, text and `type:`. Returns the newest first; the parameters `sort` and `has` are ignored.",
        RouteDoc.searched + [Self.partsInTexts, RouteDoc.shortPages] + Parameter.page,
        answers: [
            .ok(
                .object([
                    Component.searchIsComplete,
                    Component.searchedBackTo,
                    .sometimes(
                        "names_only",
                        .described(.bool, "True if the index was unavailable, so that no file's text was searched.")),
                    .init(
                        "items",
                        .array(
                            .object([
                                .init("file", .ref(.file)),
                                .init(
                                    "highlight",
                                    .described(.text, "The file name as HTML, with the matches wrapped in `<mark>`.")),
                                .init(
                                    "excerpt",
                                    .described(.text, "Plain text around a match in the file. It may be empty.")),
                                Component.matches(in: "`excerpt`"),
                            ]))),
                    .init("next_cursor", .nullable(.text)),
                ]))
        ], refusals: [.searchBehind])

    static let getMedia = RouteDoc(
        "getMedia", .files, "Get an avatar or custom emoji image. The content never changes.", [Self.file],
        answers: [
            .init(status: 200, summary: "The image.", schema: .text, contentType: "image/*")
        ], refusals: [.scanning, .overloaded, .unavailable, .notReady],
        details: .init(subject: "image"),
        description: "An avatar is served as its thumbnail.")
}
