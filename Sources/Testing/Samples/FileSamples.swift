import ChatMachine
import ChatModel
import ClusterModel

// The values of files.

extension ValueGenerator {
    mutating func fileChunk() -> FileChunk { FileChunk(digest: self.digest(), size: UInt32(self.number(1 << 19))) }
    mutating func filePiece() -> FilePiece {
        if self.live != nil {
            return FilePiece(number: 1, tag: Array(repeating: 1, count: 16), chunks: [self.fileChunk()])
        }
        return FilePiece(
            number: UInt16(self.number(10_000)), tag: (0..<16).map { _ in UInt8(self.number(256)) },
            chunks: [self.fileChunk(), self.fileChunk()])
    }
    mutating func pictureSize() -> PictureSize {
        PictureSize(width: UInt32(self.number(5000)), height: UInt32(self.number(5000)))
    }
    mutating func filePreview() -> FilePreview {
        FilePreview(contentType: self.text(), picture: self.pictureSize(), chunks: [self.fileChunk()])
    }
    mutating func attachedFile() -> AttachedFile {
        AttachedFile(
            id: self.id(), name: self.text(), contentType: self.text(), size: self.number(),
            picture: self.optional(self.pictureSize()))
    }
    mutating func fileRecord() -> FileRecord {
        FileRecord(
            id: self.id(), home: self.pick([.channel(self.id()), .person(self.id()), .workspace]), uploader: self.id(),
            createdAt: self.time(), name: self.text(), contentType: self.text(), size: self.number(),
            sha256: self.optional(self.digest()), state: self.pick([.pending, .scanning, .clean, .infected]),
            picture: self.optional(self.pictureSize()), preview: self.optional(self.filePreview()),
            message: self.optional(MessageID(channel: self.id(), seq: self.number())))
    }

    /// A byte of 1 eight times.
    private static let ones: UInt64 = 0x0101_0101_0101_0101

    static var namedFileSamples: [Sample] {
        let file = FileID(high: Self.ones, low: Self.ones)
        let record = FileRecord(
            id: file, home: .workspace, uploader: UserID(high: 2 * Self.ones, low: 2 * Self.ones), createdAt: .zero,
            name: "a", contentType: "b", size: 7, state: .clean)
        var (cut, encoded) = (record, record)
        cut.textExtent = .part
        encoded.textEncoding = "e"
        var (large, settling) = (record, SettleFile(file, .clean))
        (large.isTooLargeToScan, settling.isTooLargeToScan) = (true, true)
        return TextExtent.allCases.map { Sample("\($0)", $0) } + [
            Sample("textExtent", cut), Sample("textEncoding", encoded), Sample("isTooLargeToScan", large),
            Sample("isTooLargeToScan", AnyCommand(settling), type: "SettleFile"),
            Sample("extent", AnyCommand(PutFileText(file, "a", extent: .part)), type: "PutFileText"),
            Sample("encoding", AnyCommand(PutFileText(file, "a", encoding: "e")), type: "PutFileText"),
        ]
    }

    static var fileSamples: [Sample] {
        var values = ValueGenerator(seed: 64)
        var samples: [Sample] = []
        for kind in [CommandKind.createFile, .putFilePiece, .completeFile, .settleFile, .removeFile] {
            samples.append(Sample("\(kind)", values.command(kind)))
        }
        for kind in [QueryKind.file, .filePieces, .files, .keptChunks, .fileUsage] {
            // A removed query drew two numbers here. The golden bytes of the later samples depend on that.
            if kind == .keptChunks { _ = (values.number(300), values.number(200)) }
            samples.append(Sample("\(kind)", values.query(kind)))
        }
        for state in FileState.allCases where state != .unscanned { samples.append(Sample("\(state)", state)) }
        samples += [
            Sample("unusableFile", Refusal.unusableFile),
            Sample("channel", FileHome.channel(values.id())), Sample("person", FileHome.person(values.id())),
            Sample("workspace", FileHome.workspace), Sample("any", values.filePiece()),
            Sample("any", values.filePreview()), Sample("any", values.attachedFile()),
            Sample("any", values.fileRecord()), Sample("any", values.fileRecord()),
            Sample("file", CommandResult.file(values.fileRecord())),
            Sample("files", QueryAnswer.files([values.fileRecord(), values.fileRecord()])),
            Sample("filePieces", QueryAnswer.filePieces(values.fileRecord(), [values.filePiece()])),
            Sample("keptFiles", QueryAnswer.keptFiles([KeptFile(id: values.id(), chunks: [values.fileChunk()])])),
            Sample("fileBytes", QueryAnswer.fileBytes(values.number())),
            Sample("unscanned", FileState.unscanned),
        ]
        let (file, person) = (FileID(high: Self.ones, low: Self.ones), UserID(high: 2 * Self.ones, low: 2 * Self.ones))
        let actor = Principal(
            user: person, role: .admin, session: SessionID(high: 3 * Self.ones, low: 3 * Self.ones))
        samples.append(Sample("rescanFile", RescanFile(file, by: actor) as any Command))
        samples.append(Sample("putFileText", PutFileText(file, "a") as any Command))
        let message = MessageID(channel: ChannelID(high: 4 * Self.ones, low: 4 * Self.ones), seq: 3)
        samples.append(
            Sample("findFiles", FindFiles(ListFiles(in: message.channel, for: actor, limit: 9)) as any Query))
        let content = MessageContent(text: "a", clientID: nil, thread: nil)
        let snapshot = MessageSnapshot(content: content, editedAt: nil, version: 0)
        samples.append(
            Sample("removePostedFile", RemovePostedFile(file, from: message, snapshot, by: actor) as any Command))
        let until = Timestamp(milliseconds: 1)
        samples.append(Sample("holdFiles", ShardEffect.holdFiles([file], of: person, until: until)))
        return samples
    }
}
