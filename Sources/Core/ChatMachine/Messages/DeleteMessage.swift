import ChatModel
import ClusterModel

/// Leaves a tombstone without text. `asModerator`: by the moderators' route, from outside the channel.
package struct DeleteMessage: MessageCommand, KeyedCommand {
    package static let kind = CommandKind.deleteMessage
    package static var result: ResultCase<MessageView> { .view }

    package let message: MessageID
    package let asModerator: Bool
    package let actor: Principal
    package var key: IdempotencyKey?

    package init(_ message: MessageID, asModerator: Bool, by actor: Principal, _ key: IdempotencyKey? = nil) {
        self.message = message
        self.asModerator = asModerator
        self.actor = actor
        self.key = key
    }

    package var isWellFormed: Bool {
        self.actor.mayUse(self.key)
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.message)
        writer.write(self.asModerator)
        writer.write(self.actor)
        writer.write(self.key)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.message = try reader.read()
        self.asModerator = try reader.read()
        self.actor = try reader.read()
        self.key = try reader.readOptional()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) -> MessageView {
        try machine.deleteMessage(self.message, self.asModerator, self.actor, self.key, &effects)
    }
}
