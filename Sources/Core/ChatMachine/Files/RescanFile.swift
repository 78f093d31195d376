import ChatModel
import ClusterModel

/// Has a file looked through again that the virus scanner has refused.
package struct RescanFile: FileCommand {
    package static let kind = CommandKind.rescanFile
    package static var result: ResultCase<FileRecord> { .file }

    package let file: FileID
    package let actor: Principal

    package init(_ file: FileID, by actor: Principal) {
        self.file = file
        self.actor = actor
    }

    package var isWellFormed: Bool { true }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.file)
        writer.write(self.actor)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.file = try reader.read()
        self.actor = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) -> FileRecord {
        try machine.rescanFile(self.file, self.actor, &effects)
    }
}
