import ChatModel
import ClusterModel

/// Some of a file's bytes have arrived. A piece of the same number is replaced, until the file is complete.
package struct PutFilePiece: FileCommand {
    package static let kind = CommandKind.putFilePiece
    package static var result: ResultCase<FileRecord> { .file }
    package static var awaitsEffects: Bool { false }

    package let file: FileID
    package let piece: FilePiece
    package let actor: Principal

    package init(_ file: FileID, _ piece: FilePiece, by actor: Principal) {
        self.file = file
        self.piece = piece
        self.actor = actor
    }

    package var isWellFormed: Bool { self.piece.isWellFormed }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.file)
        writer.write(self.piece)
        writer.write(self.actor)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.file = try reader.read()
        self.piece = try reader.read()
        self.actor = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) -> FileRecord {
        try machine.putFilePiece(self.piece, of: self.file, self.actor, &effects)
    }
}
