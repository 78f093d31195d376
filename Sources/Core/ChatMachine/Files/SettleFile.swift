import ChatModel
import ClusterModel

/// The leader has looked through a file.
package struct SettleFile: FileCommand {
    package static let kind = CommandKind.settleFile
    package static var result: ResultCase<FileRecord> { .file }
    package static var awaitsEffects: Bool { false }

    package let file: FileID
    /// Clean, infected or unscanned.
    package let state: FileState
    /// Of the file's bytes; nil leaves what the record says.
    package let sha256: Digest?
    package let preview: FilePreview?
    /// Pieces that have other bytes now, as many as before: their chunks take the old ones' place.
    package let changed: [FilePiece]
    package var isTooLargeToScan: Bool = false

    package static let taggedFields: [TaggedField<Self>] = [TaggedField(1, \.isTooLargeToScan, since: .seventh)]

    package init(
        _ file: FileID, _ state: FileState, sha256: Digest? = nil, preview: FilePreview? = nil,
        changed: [FilePiece] = []
    ) {
        self.file = file
        self.state = state
        self.sha256 = sha256
        self.preview = preview
        self.changed = changed
    }

    package var isWellFormed: Bool {
        switch self.state {
        case .clean: self.preview?.isWellFormed ?? true && self.changed.allSatisfy(\.isWellFormed)
        case .infected, .unscanned: self.preview == nil && self.changed.isEmpty
        case .pending, .scanning: false
        }
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.file)
        writer.write(self.state)
        writer.write(self.sha256)
        writer.write(self.preview)
        writer.write(self.changed)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.file = try reader.read()
        self.state = try reader.read()
        self.sha256 = try reader.readOptional()
        self.preview = try reader.readOptional()
        self.changed = try reader.readArray()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) -> FileRecord {
        try machine.settleFile(self, &effects)
    }
}
