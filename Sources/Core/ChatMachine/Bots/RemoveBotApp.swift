import ChatModel
import ClusterModel

/// Deletes a bot's app with its secrets. The bot and its commands stay.
package struct RemoveBotApp: DirectoryCommand {
    package static let kind = CommandKind.removeBotApp
    package static var introducedIn: FeatureVersion { .fourth }

    package let bot: UserID
    package let actor: Principal

    package init(_ bot: UserID, by actor: Principal) {
        self.bot = bot
        self.actor = actor
    }

    package var isWellFormed: Bool { true }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.bot)
        writer.write(self.actor)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.bot = try reader.read()
        self.actor = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        try machine.removeApp(of: self.bot, self.actor, &effects)
    }
}
