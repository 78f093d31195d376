import ChatModel
import ClusterModel

package struct UnarchiveChannel: ChannelCommand, KeyedCommand {
    package static let kind = CommandKind.unarchiveChannel
    package static var result: ResultCase<ChannelView> { .channelView }

    package let channel: ChannelID
    package let actor: Principal
    package var key: IdempotencyKey?

    package init(_ channel: ChannelID, by actor: Principal, _ key: IdempotencyKey? = nil) {
        self.channel = channel
        self.actor = actor
        self.key = key
    }

    package var isWellFormed: Bool {
        self.actor.mayUse(self.key)
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.channel)
        writer.write(self.actor)
        writer.write(self.key)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.channel = try reader.read()
        self.actor = try reader.read()
        self.key = try reader.readOptional()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) -> ChannelView {
        try machine.unarchiveChannel(self.channel, self.actor, self.key, &effects)
    }
}
