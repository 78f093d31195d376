import ChatModel
import ClusterModel

package struct Unpin: MessageCommand, KeyedCommand {
    package static let kind = CommandKind.unpin
    package static var result: ResultCase<MessageView> { .view }

    package let message: MessageID
    package let snapshot: MessageSnapshot
    package let actor: Principal
    package var key: IdempotencyKey?

    package init(_ message: MessageID, _ snapshot: MessageSnapshot, by actor: Principal, _ key: IdempotencyKey? = nil) {
        self.message = message
        self.snapshot = snapshot
        self.actor = actor
        self.key = key
    }

    package var isWellFormed: Bool {
        self.snapshot.isWellFormed && self.actor.mayUse(self.key)
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.message)
        writer.write(self.snapshot)
        writer.write(self.actor)
        writer.write(self.key)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.message = try reader.read()
        self.snapshot = try reader.read()
        self.actor = try reader.read()
        self.key = try reader.readOptional()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) -> MessageView {
        try machine.unpin(self.message, self.snapshot, self.actor, self.key, &effects)
    }
}
