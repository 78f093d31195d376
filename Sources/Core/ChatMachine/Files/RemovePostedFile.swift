import ChatModel
import ClusterModel

/// Deletes a file and erases its name from the message that carries it. The snapshot must be what the message is.
package struct RemovePostedFile: MessageCommand {
    package static let kind = CommandKind.removePostedFile
    package static var introducedIn: FeatureVersion { .fourth }
    package static var result: ResultCase<MessageView> { .view }

    package let file: FileID
    package let message: MessageID
    package let snapshot: MessageSnapshot
    package let actor: Principal

    package init(_ file: FileID, from message: MessageID, _ snapshot: MessageSnapshot, by actor: Principal) {
        self.file = file
        self.message = message
        self.snapshot = snapshot
        self.actor = actor
    }

    package var isWellFormed: Bool { self.snapshot.isWellFormed }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.file)
        writer.write(self.message)
        writer.write(self.snapshot)
        writer.write(self.actor)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.file = try reader.read()
        self.message = try reader.read()
        self.snapshot = try reader.read()
        self.actor = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) -> MessageView {
        try machine.removePostedFile(self.file, from: self.message, self.snapshot, self.actor, &effects)
    }
}
