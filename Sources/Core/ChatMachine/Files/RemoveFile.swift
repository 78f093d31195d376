import ChatModel
import ClusterModel

/// Takes a file back, posted or not. A message that carried it keeps its name, unlike with `RemovePostedFile`.
package struct RemoveFile: FileCommand {
    package static let kind = CommandKind.removeFile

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

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        try machine.removeFile(self.file, self.actor, &effects)
    }
}
