import ChatModel
import ClusterModel

/// As `GetFilePieces`, but also of a deleted file that a hold keeps. Since data version 5.
///
/// With a hold it is for that hold's export, and without one for a node's own work. Nothing else may serve its result.
package struct GetKeptFile: FileQuery {
    package static let kind = QueryKind.keptFile
    package static var result: AnswerCase<(file: FileRecord, pieces: [FilePiece])> { .filePieces }

    package let file: FileID
    package let hold: HoldID?

    package init(_ file: FileID, for hold: HoldID?) {
        self.file = file
        self.hold = hold
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.file)
        writer.write(self.hold)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.file = try reader.read()
        self.hold = try reader.readOptional()
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<Answer> {
        guard let record = machine.keptFile(self.file) else { throw .notFound }
        if let hold = self.hold {
            guard let message = record.message, machine.covers(hold, message.channel) else { throw .notFound }
        }
        return .needsHistory(.items(ItemPage(piecesOf: self.file), as: .filePieces(record)))
    }
}
