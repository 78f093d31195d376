import ChatModel
import ClusterModel
import Testing

@testable import ChatMachine

@Suite struct FileUploadTests {
    @Test func `a file grows piece by piece and is complete once its size is reached`() throws {
        var rig = Rig.withRooms()
        let id = file(1)
        let begun = rig.began(id, size: 30)
        guard case .file(let record) = rig.apply(CreateFile(begun, by: actor(ada))) else {
            Issue.record("not begun")
            return
        }
        #expect(record.createdAt == rig.machine.clock && record.state == .pending)
        // A repetition is the same answer, another file under the id is none.
        #expect(rig.apply(CreateFile(begun, by: actor(ada))) == .file(record))
        #expect(rig.apply(CreateFile(rig.began(id, size: 31), by: actor(ada))) == .refused(.alreadyExists))

        rig.apply(PutFilePiece(id, piece(2, [10]), by: actor(ada)))
        rig.apply(PutFilePiece(id, piece(1, [5]), by: actor(ada)))
        let size = PictureSize(width: 3, height: 4)
        let complete = CompleteFile(id, contentType: "image/png", picture: size, by: actor(ada))
        #expect(rig.apply(complete) == .refused(.invalid))
        #expect(try rig.restored() == rig.machine)
        rig.apply(PutFilePiece(id, piece(1, [20]), by: actor(ada)))
        guard case .file(let done) = rig.apply(complete) else {
            Issue.record("not complete")
            return
        }
        #expect(done.state == .scanning && done.contentType == "image/png" && done.picture?.height == 4)
        #expect(rig.apply(complete) == .file(done))
        #expect(rig.apply(PutFilePiece(id, piece(3, [1]), by: actor(ada))) == .refused(.conflict))
        #expect(
            try rig.read(GetFilePieces(id, for: actor(ada))) == .filePieces(done, [piece(1, [20]), piece(2, [10])]))
        #expect(try rig.restored() == rig.machine)
    }

    @Test func `a multipart upload names its pieces, and the others go`() throws {
        var rig = Rig.withRooms()
        rig.apply(CreateFile(rig.began(file(1), size: 10), by: actor(ada)))
        for number in [UInt16(1), 2, 5] { rig.apply(PutFilePiece(file(1), piece(number, [5]), by: actor(ada))) }
        let missing = CompleteFile(file(1), pieces: [1, 4], contentType: "a/b", by: actor(ada))
        #expect(rig.apply(missing) == .refused(.invalid))
        let unsorted = CompleteFile(file(1), pieces: [5, 1], contentType: "a/b", by: actor(ada))
        #expect(rig.apply(unsorted) == .refused(.invalid))
        rig.apply(CompleteFile(file(1), pieces: [1, 5], contentType: "a/b", by: actor(ada)))
        let record = try #require(rig.file(file(1)))
        #expect(record.state == .scanning)
        #expect(try rig.read(GetFilePieces(file(1), for: nil)) == .filePieces(record, [piece(1, [5]), piece(5, [5])]))
        #expect(rig.pieceRows == 2)
    }

    @Test func `nobody but its uploader adds to a file, and only twice its size`() {
        var rig = Rig.withRooms()
        rig.apply(CreateFile(rig.began(file(1)), by: actor(ada)))
        #expect(rig.apply(PutFilePiece(file(1), piece(1, [10]), by: actor(grace))) == .refused(.notFound))
        #expect(rig.apply(CompleteFile(file(1), contentType: "a/b", by: actor(grace))) == .refused(.notFound))
        #expect(rig.apply(PutFilePiece(file(1), piece(1, [21]), by: actor(ada))) == .refused(.invalid))
        #expect(rig.apply(PutFilePiece(file(1), piece(0, [1]), by: actor(ada))) == .refused(.invalid))
        #expect(rig.apply(PutFilePiece(file(1), piece(1, [1, 1]), by: actor(ada))) == .refused(.invalid))
        #expect(rig.apply(PutFilePiece(file(2), piece(1, [1]), by: actor(ada))) == .refused(.notFound))
    }

    @Test func `files begin only where their uploader may write`() {
        var rig = Rig.withRooms()
        func begin(_ home: FileHome, by person: UInt64) -> CommandResult {
            rig.apply(CreateFile(rig.began(file(1), person, home: home), by: actor(person)))
        }
        #expect(begin(.channel(secret), by: grace) == .refused(.notFound))
        #expect(begin(.channel(general), by: linus) == .refused(.forbidden))
        #expect(begin(.person(user(ada)), by: grace) == .refused(.forbidden))
        #expect(begin(.person(user(77)), by: grace) == .refused(.notFound))
        rig.apply(ArchiveChannel(general, by: actor(ada)))
        #expect(begin(.channel(general), by: grace) == .refused(.channelArchived))
        let elsewhere = CreateFile(rig.began(file(1, in: 9)), by: actor(ada))
        #expect(rig.apply(elsewhere) == .refused(.notFound))
        #expect(rig.apply(CreateFile(rig.began(file(1)), by: actor(grace))) == .refused(.invalid))
    }

    @Test func `uploads and bytes of one person are limited`() throws {
        var rig = Rig.withRooms()
        let max = UInt64(ShardMachine.pendingFilesMax)
        for number in 0..<max { rig.apply(CreateFile(rig.began(file(number)), by: actor(ada))) }
        #expect(rig.apply(CreateFile(rig.began(file(max)), by: actor(ada))) == .refused(.quota))
        #expect(try rig.read(GetFileUsage(of: user(ada), ShardID(1))) == .fileBytes(10 * max))
        #expect(rig.apply(RemoveFile(file(0), by: actor(ada))) == .done)
        let bounded = CreateFile(rig.began(file(max)), quota: 10 * max - 1, by: actor(ada))
        #expect(rig.apply(bounded) == .refused(.quota))
        #expect(rig.apply(CreateFile(rig.began(file(max)), quota: 10 * max, by: actor(ada))) != .refused(.quota))
        rig.upload(file(max + 1), by: grace)
        #expect(try rig.read(GetFileUsage(of: nil, ShardID(1))) == .fileBytes(10 * max + 10))
        #expect(try rig.restored() == rig.machine)
    }

    @Test func `a leader settles what waits`() throws {
        var rig = Rig.withRooms()
        rig.apply(CreateFile(rig.began(file(3)), by: actor(ada)))
        #expect(rig.apply(SettleFile(file(3), .clean)) == .refused(.conflict))
        rig.upload(file(2))
        rig.upload(file(1))
        #expect(rig.machine.filesToInspect == [file(1), file(2)])
        let preview = FilePreview(
            contentType: "image/webp", picture: PictureSize(width: 1, height: 1), chunks: piece(9, [5]).chunks)
        let digest = Digest(words: (1, 2, 3, 4))
        #expect(rig.apply(SettleFile(file(1), .scanning)) == .refused(.invalid))
        rig.apply(SettleFile(file(1), .clean, sha256: digest, preview: preview))
        #expect(rig.file(file(1))?.state == .clean && rig.file(file(1))?.preview == preview)
        #expect(rig.file(file(1))?.sha256 == digest)
        #expect(rig.machine.filesToInspect == [file(2)])

        let kept = [
            KeptFile(id: file(1), chunks: preview.chunks + piece(1, [10]).chunks),
            KeptFile(id: file(2), chunks: piece(1, [10]).chunks),
        ]
        #expect(try rig.read(ListKeptChunks(ShardID(1), limit: 10)) == .keptFiles(kept))
        #expect(try rig.read(ListKeptChunks(ShardID(1), limit: 1)) == .keptFiles([kept[0]]))
        #expect(try rig.read(ListKeptChunks(ShardID(1), after: file(1), limit: 10)) == .keptFiles([kept[1]]))
        // A better scanner may find more later.
        rig.apply(SettleFile(file(1), .infected))
        #expect(rig.file(file(1))?.preview == nil && rig.pieceRows == 2)
        #expect(try rig.restored() == rig.machine)
    }
}
