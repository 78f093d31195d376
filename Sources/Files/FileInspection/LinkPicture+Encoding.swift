import ChatModel
import ChatService
import ClusterModel
import Semaphores

extension LinkPicture {
    /// Other sites get only one of the preview processes, so that slow pictures cannot hold up uploads.
    private static let turns = AsyncSemaphore(limit: 1)

    /// Decodes a picture of another site in the sandboxed process. None of its own bytes reach a reader.
    ///
    /// nil for what is no picture, or cannot be decoded.
    package init?(encoding bytes: [UInt8]) async {
        let kind = FileKind.of(firstBytes: Array(bytes.prefix(FileChunk.bytesMax)), name: "")
        guard kind.contentType.hasPrefix("image/") else { return nil }
        let file = FileRecord(
            id: FileID(high: 0, low: 0), home: .workspace, uploader: UserID(high: 0, low: 0), createdAt: .zero,
            name: "", contentType: kind.contentType, size: UInt64(bytes.count), picture: kind.picture)
        let whole = FileBytes([FileChunk(digest: Digest(words: (0, 0, 0, 0)), size: UInt32(bytes.count))]) { _ in bytes
        }
        await Self.turns.acquire()
        let preview = try? await PreviewMaker().preview(of: file, whole)
        Self.turns.release()
        guard let preview, let size = preview.kind.picture else { return nil }
        self.init(contentType: preview.kind.contentType, width: size.width, height: size.height, bytes: preview.bytes)
    }
}
