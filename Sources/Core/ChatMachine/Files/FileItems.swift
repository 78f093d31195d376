import ChatModel
import ClusterModel

// Which chunks make up a file: on disk only, one item a piece.

extension ItemKey {
    /// A piece of a file; number 0 is its preview.
    static func of(_ file: FileID, piece: UInt16) -> [UInt8] { RecordKey.of(file, piece: piece) }

    /// The first key behind all that begin with `prefix`.
    package static func end(of prefix: [UInt8]) -> [UInt8] {
        var end = prefix
        while let last = end.popLast() {
            if last < .max { return end + [last + 1] }
        }
        // Longer than any key.
        return Array(repeating: .max, count: 64)
    }
}

extension ItemPage {
    /// One more than a file can have, so that a page holds at least one file as a whole.
    private static let pieceRowsMax = Int(FilePiece.numberMax) + 2

    /// All pieces of a file, without its preview.
    init(piecesOf file: FileID) {
        self.init(
            kind: .filePiece, from: ItemKey.of(file, piece: 1), to: ItemKey.end(of: RecordKey.of(file)),
            limit: Self.pieceRowsMax, isDescending: false)
    }

    /// Pieces and previews of the files behind `file`.
    init(piecesAfter file: FileID?) {
        self.init(
            kind: .filePiece, from: file.map { ItemKey.end(of: RecordKey.of($0)) } ?? [], to: ItemKey.end(of: []),
            limit: Self.pieceRowsMax, isDescending: false)
    }

    /// The files of a page of `init(piecesAfter:)`, each as a whole.
    static func keptFiles(_ rows: [ItemRow], limit: Int) throws(WireError) -> [KeptFile] {
        var files: [(id: FileID, chunks: [FileChunk])] = []
        var count = 0
        for row in rows {
            guard let id: FileID = RecordKey.id(row.key) else { throw .invalid("item key") }
            let chunks = try FilePiece(encoded: row.value).chunks
            count += chunks.count
            if files.last?.id == id {
                files[files.count - 1].chunks += chunks
            } else if files.count == limit {
                return files.map { KeptFile(id: $0.id, chunks: $0.chunks) }
            } else {
                files.append((id, chunks))
            }
            // An answer has to fit into a message between nodes; any one file does.
            if count > FileRecord.chunksMax + FilePreview.chunksMax, files.count > 1 {
                files.removeLast()
                return files.map { KeptFile(id: $0.id, chunks: $0.chunks) }
            }
        }
        // The rest of the last one may stand on the next page.
        if rows.count == Self.pieceRowsMax, files.count > 1 { files.removeLast() }
        return files.map { KeptFile(id: $0.id, chunks: $0.chunks) }
    }
}
