import ChatModel

// Files, as `JSONWriter+Files` writes them, and where their bytes are to be sent.

extension Component {
    static let fileSchema = Schema.object([
        .init("id", .id(FileID.self)),
        .init(
            "channel_id", .nullable(.described(.id(ChannelID.self), "Null for avatars and custom emoji."))),
        .init("user_id", .id(UserID.self)),
        .init("message_id", .nullable(.described(.messageID, "The message that the file is attached to."))),
        .init("name", .text),
        .init("size", .count),
        .init(
            "content_type",
            .described(.text, "Detected from the content once the upload is complete. Until then, the declared type.")),
        .init("sha256", .nullable(.digest)),
        .init(
            "state",
            .described(
                .choice { (state: FileState) in state.name },
                """
                Only a `clean` file can be downloaded.

                - `pending`: Bytes are missing.
                - `scanning`: The file is being checked. A message may already carry it. A bot's download \
                waits up to 20 seconds for the result.
                - `clean`: The check passed.
                - `infected`: A virus was found.
                - `unscanned`: The scanner could not check it. Upload it again, or ask an administrator to \
                rescan it.
                """)),
        .sometimes(
            "too_large_to_scan",
            .described(.bool, "True if the file is `clean` only because it exceeds a limit of the virus scanner.")),
        .init("width", .described(.nullable(.count), "Of an image or a video, in pixels, after rotation.")),
        .init("height", .nullable(.count)),
        .init("has_thumbnail", .bool),
        .init(
            "text_state",
            .nullable(
                .described(
                    .choice(FileText.State.allCases.map(\.name)),
                    "How much of the text inside the file search finds. `partial`: it was cut. `empty`: the file has no text, as a scan. `unreadable`: it is damaged, encrypted, too large or in RTF. Null unless the file is clean and attached to a message."
                ))),
        .init(
            "text_encoding",
            .nullable(.described(.text, "The encoding that search has read a text file in, as browsers name it."))),
        .init(
            "received", .described(.count, "The number of bytes received. Resume an interrupted upload at this offset.")
        ),
        .init("created_at", .time),
    ])

    static let uploadSchema = Schema.object([
        .init("method", .choice(["PUT"])),
        .init("url", .described(.uri, "The upload URL. Send the whole file, or a part with `Content-Range`.")),
        .init("headers", .described(.map(.text), "Headers to send with the upload.")),
        .init("expires_at", .time),
        .init(
            "s3",
            .described(
                .object([
                    .init("endpoint", .uri), .init("region", .text), .init("bucket", .text), .init("key", .text),
                    .init("access_key_id", .text), .init("secret_access_key", .text),
                ]), "Credentials for S3 clients. They are valid only for this file and expire with the upload URL.")),
    ])
}
