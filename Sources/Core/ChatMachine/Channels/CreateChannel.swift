import ChatModel
import ClusterModel

package struct CreateChannel: ChannelCommand {
    package static let kind = CommandKind.createChannel
    package static var result: ResultCase<ChannelRecord> { .channel }

    package let channel: ChannelID
    package let name: String
    package let type: ChannelType
    package let topic: String
    package let actor: Actor
    package let key: IdempotencyKey?

    package init(
        _ channel: ChannelID, name: String, type: ChannelType, topic: String, by actor: Actor,
        _ key: IdempotencyKey? = nil
    ) {
        self.channel = channel
        self.name = name
        self.type = type
        self.topic = topic
        self.actor = actor
        self.key = key
    }

    package var isWellFormed: Bool {
        self.name.fits(1...FormLimits.nameBytesMax) && self.topic.fits(0...FormLimits.topicBytesMax)
            && (self.type == .public || self.type == .private) && self.actor.mayUse(self.key)
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.channel)
        writer.write(self.name)
        writer.write(self.type)
        writer.write(self.topic)
        writer.write(self.actor)
        writer.write(self.key)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.channel = try reader.read()
        self.name = try reader.read(String.self, max: WireLimits.name)
        self.type = try reader.read()
        self.topic = try reader.read(String.self, max: WireLimits.text)
        self.actor = try reader.read()
        self.key = try reader.readOptional()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) -> ChannelRecord
    {
        try machine.create(self.channel, self.name, self.type, self.topic, self.actor, self.key, &effects)
    }
}
