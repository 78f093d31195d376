import ChatModel
import ClusterModel

/// All bytes of a file are here. From now on a message may carry it.
package struct CompleteFile: FileCommand {
    package static let kind = CommandKind.completeFile
    package static var result: ResultCase<FileRecord> { .file }

    package let file: FileID
    /// The pieces that make up the file, ascending; the others go. nil for all of them.
    package let pieces: [UInt16]?
    /// By the file's content.
    package let contentType: String
    package let picture: PictureSize?
    package let actor: Principal

    package init(
        _ file: FileID, pieces: [UInt16]? = nil, contentType: String, picture: PictureSize? = nil, by actor: Principal
    ) {
        self.file = file
        self.pieces = pieces
        self.contentType = contentType
        self.picture = picture
        self.actor = actor
    }

    package var isWellFormed: Bool {
        let pieces = self.pieces ?? []
        return pieces.count <= Int(FilePiece.numberMax) && zip(pieces, pieces.dropFirst()).allSatisfy { $0 < $1 }
            && self.contentType.fits(1...FileRecord.typeBytesMax)
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.file)
        writer.write(self.pieces != nil)
        if let pieces = self.pieces { writer.write(numbers: pieces.map(UInt64.init)) }
        writer.write(self.contentType)
        writer.write(self.picture)
        writer.write(self.actor)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.file = try reader.read()
        var pieces: [UInt16]?
        if try reader.read(Bool.self) {
            let numbers = try reader.readNumbers()
            pieces = numbers.compactMap(UInt16.init(exactly:))
            guard pieces?.count == numbers.count else { throw .invalid("piece") }
        }
        self.pieces = pieces
        self.contentType = try reader.read(String.self, max: WireLimits.name)
        self.picture = try reader.readOptional()
        self.actor = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) -> FileRecord {
        try machine.completeFile(
            self.file, pieces: self.pieces, contentType: self.contentType, self.picture, self.actor, &effects)
    }
}
