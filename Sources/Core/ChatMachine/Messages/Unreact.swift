import ChatModel
import ClusterModel

package struct Unreact: MessageCommand, KeyedCommand {
    package static let kind = CommandKind.unreact
    package static var result: ResultCase<[ReactionGroup]> { .reactions }

    package let message: MessageID
    package let emoji: String
    package let actor: Principal
    package var key: IdempotencyKey?

    package init(_ message: MessageID, emoji: String, by actor: Principal, _ key: IdempotencyKey? = nil) {
        self.message = message
        self.emoji = emoji
        self.actor = actor
        self.key = key
    }

    package var isWellFormed: Bool {
        self.emoji.fits(1...FormLimits.emojiBytesMax) && self.actor.mayUse(self.key)
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.message)
        writer.write(self.emoji)
        writer.write(self.actor)
        writer.write(self.key)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.message = try reader.read()
        self.emoji = try reader.read(String.self, max: WireLimits.name)
        self.actor = try reader.read()
        self.key = try reader.readOptional()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal)
        -> [ReactionGroup]
    {
        try machine.unreact(self.message, self.emoji, self.actor, self.key, &effects)
    }
}
