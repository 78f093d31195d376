import ChatModel
import ChatService
import ClusterModel
import NIOPosix
import Testing

@testable import FileInspection

struct FileInspectorTests {
    private let store = MemoryStore()

    /// Its preview is the picture itself.
    private func inspect(
        _ bytes: [UInt8], scanner: ScannerAddress? = nil, hasHash: Bool = true
    ) async throws -> (finding: FileFinding, pieces: [FilePiece]) {
        let half = bytes.count / 2
        let pieces = [
            FilePiece(number: 3, tag: [3], chunks: try await self.store.file(Array(bytes[..<half]), chunkLength: 400)),
            FilePiece(number: 7, tag: [7], chunks: try await self.store.file(Array(bytes[half...]), chunkLength: 400)),
        ]
        let kind = FileKind.of(firstBytes: bytes, name: "")
        let record = FileRecord(
            id: FileID(high: 1, low: 0), home: .workspace, uploader: UserID(high: 1, low: 2), createdAt: .zero,
            name: "x", contentType: kind.contentType, size: UInt64(bytes.count), sha256: hasHash ? .zero : nil,
            state: .scanning, picture: kind.picture)
        var previews = PreviewMaker()
        previews.plan = { _ in .init(path: "/bin/cat", arguments: []) }
        let inspector = FileInspector(
            store: self.store,
            scanner: scanner.map { VirusScanner(address: $0, group: MultiThreadedEventLoopGroup.singleton) },
            previews: previews)
        return (try await inspector.inspect(record, pieces), pieces)
    }

    private func clean(_ finding: FileFinding) throws -> CleanFile {
        guard case .clean(let file) = finding else { throw InspectionFailure.scanner("\(finding)") }
        return file
    }

    @Test func `the test virus is found without a scanner`() async throws {
        let virus = TestVirus.text
        #expect(virus.count == 68)
        #expect(try await self.inspect(virus).finding == .infected(signature: "Eicar-Test-Signature"))
        #expect(try await self.inspect(virus + [0x0D, 0x0A]).finding == .infected(signature: "Eicar-Test-Signature"))
        #expect(try await self.inspect(virus + Array(" is how it begins".utf8)).finding == .clean(CleanFile()))
        #expect(try await self.inspect([0x20] + virus).finding == .clean(CleanFile()))
    }

    @Test func `a photograph gets a preview and loses its place`() async throws {
        let photograph = Pictures.jpegHeader(
            width: 20, height: 30, exif: Pictures.exif(orientation: 6, isLittle: true))
        let whole = photograph + [UInt8](repeating: 9, count: 1_000)
        let (finding, pieces) = try await self.inspect(whole)
        let file = try self.clean(finding)
        #expect(file.preview?.picture == PictureSize(width: 30, height: 20))
        #expect(file.preview?.contentType == "image/jpeg")
        // Only the first piece has changed, and of it the first chunk.
        #expect(file.changed.map(\.number) == [3])
        let changed = try #require(file.changed.first)
        #expect(changed.chunks.map(\.size) == pieces[0].chunks.map(\.size))
        #expect(changed.chunks[0] != pieces[0].chunks[0] && changed.chunks[1...] == pieces[0].chunks[1...])
        #expect(changed.tag.count == 16)
        var bytes = self.store.bytes(changed.chunks + pieces[1].chunks)
        let result = try await bytes.bytes(at: 0, whole.count + 1)
        #expect(result.count == whole.count && !HeadBytes(result[...]).contains("degrees"))
        #expect(file.sha256 == DigestHash.digest(of: result))
        let unnamed = try self.clean(try await self.inspect(whole, hasHash: false).finding)
        #expect(unnamed.sha256 == nil && unnamed.changed == file.changed)
    }

    @Test func `a picture without a place stays as it is`() async throws {
        let file = try self.clean(try await self.inspect(Pictures.bmp(width: 12, height: 9)).finding)
        // A bitmap is no preview, whoever says so.
        #expect(file == CleanFile())
    }

    @Test func `the scanner's word counts`() async throws {
        try await MockScanner.with(.finds("worm", bytesMax: 2_000)) { server in
            let address = ScannerAddress.host(server)
            let found = try await self.inspect(Array("a worm".utf8), scanner: address).finding
            #expect(found == .infected(signature: "Test.Found-1"))
            let letters = [UInt8](repeating: 0x61, count: 3_000)
            let large = try self.clean(try await self.inspect(letters, scanner: address).finding)
            #expect(large.isTooLargeToScan)
        }
        await #expect(throws: InspectionFailure.self) {
            _ = try await self.inspect(Array("x".utf8), scanner: .path("/nowhere"))
        }
    }

    @Test func `missing bytes are no verdict`() async throws {
        let piece = FilePiece(number: 1, tag: [], chunks: [FileChunk(digest: .zero, size: 5)])
        let record = FileRecord(
            id: FileID(high: 1, low: 0), home: .workspace, uploader: UserID(high: 1, low: 2), createdAt: .zero,
            name: "x", contentType: "text/plain", size: 5, state: .scanning)
        let inspector = FileInspector(store: self.store, scanner: nil, previews: PreviewMaker())
        await #expect(throws: InspectionFailure.bytes(.unavailable(retryAfterSeconds: 1))) {
            _ = try await inspector.inspect(record, [piece])
        }
    }
}
