import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel
import Crypto
import FileInspection

/// What has come of a file that is not complete.
struct ArrivedPieces: Sendable {
    let size: UInt64
    /// By rising numbers.
    let pieces: [FilePiece]

    /// Those of a plain upload that follow each other from the first one on: each but the last has the usual size.
    /// Others are parts of an upload in S3's way, or remains of one that was begun anew.
    private var usual: ArraySlice<FilePiece> {
        var start: UInt64 = 0
        let end = self.pieces.enumerated().first { place, piece in
            let expected = min(UInt64(FilePiece.bytesUsual), self.size - min(start, self.size))
            start += expected
            return Int(piece.number) != place + 1 || piece.size != expected || expected == 0
        }
        return self.pieces[..<(end?.offset ?? self.pieces.count)]
    }

    /// Bytes that a plain upload can go on behind.
    var received: UInt64 { self.usual.reduce(0) { $0 + $1.size } }

    /// The pieces that give the file: all, or those of a plain upload.
    ///
    /// - Returns: nil while bytes are missing.
    var whole: [FilePiece]? {
        if self.pieces.reduce(0, { $0 + $1.size }) == self.size { return self.pieces }
        return self.received == self.size ? Array(self.usual) : nil
    }
}

extension RestService {
    func chunks() throws(Problem) -> any ChunkStore {
        guard let chunks = self.settings.chunks else {
            throw Problem(.unavailable, detail: "This node keeps no files.")
        }
        return chunks
    }

    /// Holds what has come against what was announced, and closes the upload.
    ///
    /// - Parameter pieces: those that make up the file, in order.
    func complete(_ file: FileRecord, _ pieces: [FilePiece], by actor: Actor) async throws -> FileRecord {
        let store = try self.chunks()
        let size = pieces.reduce(0) { $0 + $1.size }
        guard size == file.size else {
            throw Problem([
                FieldError(field: "size", detail: "was announced as \(file.size), and \(size) bytes have come")
            ])
        }
        let chunks = pieces.flatMap(\.chunks)
        let first = if let chunk = chunks.first { try await store.get(chunk, of: file.id.shard) } else { [UInt8]() }
        if let expected = file.sha256 {
            let found = try await Self.sha256(of: chunks, file.id.shard, store)
            guard found == expected else {
                throw Problem([
                    FieldError(field: "sha256", detail: "was announced as \(expected), and the bytes have \(found)")
                ])
            }
        }
        let kind = FileKind.of(firstBytes: first, name: file.name)
        return try await self.performRepeatedly(
            CompleteFile(
                file.id, pieces: pieces.map(\.number), contentType: kind.contentType, picture: kind.picture, by: actor))
    }

    /// Reads all bytes again: they may have come to several nodes.
    private static func sha256(
        of chunks: [FileChunk], _ shard: ShardID, _ store: any ChunkStore
    ) async throws -> ClusterModel.Digest {
        // Away from the connection's event loop, where others would wait.
        try await withTaskExecutorPreference(globalConcurrentExecutor) {
            var hash = SHA256()
            try await store.read(chunks, of: shard) { _, bytes in hash.update(data: bytes) }
            return ClusterModel.Digest(sha256: hash.finalize())
        }
    }
}
