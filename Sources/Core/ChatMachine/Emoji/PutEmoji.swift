import ChatModel
import ClusterModel

package struct PutEmoji: DirectoryCommand {
    package static let kind = CommandKind.putEmoji
    package static var result: ResultCase<EmojiRecord> { .emoji }

    package let emoji: EmojiRecord
    package let actor: Principal

    package init(_ emoji: EmojiRecord, by actor: Principal) {
        self.emoji = emoji
        self.actor = actor
    }

    package var isWellFormed: Bool {
        self.emoji.name.fits(1...FormLimits.emojiBytesMax) && self.emoji.alias.fits(1...FormLimits.emojiBytesMax)
            && self.emoji.createdBy == self.actor.user
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.emoji)
        writer.write(self.actor)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.emoji = try reader.read()
        self.actor = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) -> EmojiRecord {
        try machine.putEmoji(self.emoji, self.actor, &effects)
    }
}
