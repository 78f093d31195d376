import ChatModel
import ClusterModel

/// Removes a member or takes away their ownership, and does the same to their bots.
///
/// It is one command so that a bot cannot give the right back between two.
package struct DemoteMemberAndBots: ChannelCommand, KeyedCommand {
    package static let kind = CommandKind.demoteMemberAndBots
    package static var introducedIn: FeatureVersion { .fourth }

    package let channel: ChannelID
    package let user: UserID
    /// The channel's shard does not know who owns a bot.
    package let bots: [UserID]
    package let removes: Bool
    package let actor: Principal
    package var key: IdempotencyKey?

    package init(
        _ channel: ChannelID, _ user: UserID, bots: [UserID], removes: Bool, by actor: Principal,
        _ key: IdempotencyKey? = nil
    ) {
        self.channel = channel
        self.user = user
        self.bots = bots
        self.removes = removes
        self.actor = actor
        self.key = key
    }

    package static let botsMax = 1_000

    package var isWellFormed: Bool { self.bots.count <= Self.botsMax && self.actor.mayUse(self.key) }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.channel)
        writer.write(self.user)
        writer.write(self.bots)
        writer.write(self.removes)
        writer.write(self.actor)
        writer.write(self.key)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.channel = try reader.read()
        self.user = try reader.read()
        self.bots = try reader.readArray(bytesEach: 16)
        self.removes = try reader.read()
        self.actor = try reader.read()
        self.key = try reader.readOptional()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        try machine.demote(self, &effects)
    }
}
