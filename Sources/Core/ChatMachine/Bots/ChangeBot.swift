import ChatModel
import ClusterModel

/// Ends a bot's tokens for another one, or for good with its account.
package struct ChangeBot: DirectoryCommand {
    package static let kind = CommandKind.changeBot
    package static var introducedIn: FeatureVersion { .third }

    package let bot: UserID
    /// Of the new token, one more than the present one's; nil ends the bot.
    package let generation: UInt64?
    package let actor: Principal

    package init(_ bot: UserID, to generation: UInt64?, by actor: Principal) {
        self.bot = bot
        self.generation = generation
        self.actor = actor
    }

    package var isWellFormed: Bool { (self.generation ?? 0) <= FormLimits.generationMax }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.bot)
        writer.write(number: self.generation)
        writer.write(self.actor)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.bot = try reader.read()
        self.generation = try reader.readOptionalNumber()
        self.actor = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        try machine.changeBot(self.bot, self.generation, self.actor, &effects)
    }
}
