import ChatModel
import ClusterModel

/// A file with all pieces that have arrived, in the order of their numbers.
package struct GetFilePieces: FileQuery {
    package static let kind = QueryKind.filePieces
    package static var result: AnswerCase<(file: FileRecord, pieces: [FilePiece])> { .filePieces }

    package let file: FileID
    /// nil for a node's own work, which may see every file.
    package let viewer: Principal?

    package init(_ file: FileID, for viewer: Principal?) {
        self.file = file
        self.viewer = viewer
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.file)
        writer.write(self.viewer)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.file = try reader.read()
        self.viewer = try reader.readOptional()
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<Answer> {
        let page = ItemPage(piecesOf: self.file)
        return .needsHistory(.items(page, as: .filePieces(try machine.file(self.file, for: self.viewer))))
    }
}
