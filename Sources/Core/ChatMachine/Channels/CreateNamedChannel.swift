import ChatModel
import ClusterModel

/// Creates a channel and tells the directory to keep its folded name.
package struct CreateNamedChannel: ChannelCommand {
    package static let kind = CommandKind.createNamedChannel
    package static var result: ResultCase<ChannelRecord> { .channel }

    package let newChannel: NewChannel
    package let actor: Principal
    package let key: IdempotencyKey?

    package init(_ newChannel: NewChannel, by actor: Principal, _ key: IdempotencyKey? = nil) {
        self.newChannel = newChannel
        self.actor = actor
        self.key = key
    }

    package var channel: ChannelID { self.newChannel.id }

    package var isWellFormed: Bool {
        self.newChannel.name.fits(1...FormLimits.nameBytesMax)
            && self.newChannel.folded.fits(1...FormLimits.nameBytesMax)
            && self.newChannel.topic.fits(0...FormLimits.topicBytesMax)
            && (self.newChannel.type == .public || self.newChannel.type == .private) && self.actor.mayUse(self.key)
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.newChannel)
        writer.write(self.actor)
        writer.write(self.key)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.newChannel = try reader.read()
        self.actor = try reader.read()
        self.key = try reader.readOptional()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) -> ChannelRecord
    {
        try machine.createNamedChannel(self.newChannel, self.actor, self.key, &effects)
    }
}
