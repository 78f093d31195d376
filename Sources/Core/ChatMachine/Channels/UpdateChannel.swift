import ChatModel
import ClusterModel

package struct UpdateChannel: ChannelCommand, KeyedCommand {
    package static let kind = CommandKind.updateChannel
    package static var result: ResultCase<ChannelView> { .channelView }

    package let channel: ChannelID
    package let patch: ChannelPatch
    package let actor: Principal
    package var key: IdempotencyKey?

    package init(_ channel: ChannelID, _ patch: ChannelPatch, by actor: Principal, _ key: IdempotencyKey? = nil) {
        self.channel = channel
        self.patch = patch
        self.actor = actor
        self.key = key
    }

    package var isWellFormed: Bool {
        (self.patch.topic.map { $0.fits(0...FormLimits.topicBytesMax) } ?? true)
            && (self.patch.type.map { $0 == .public || $0 == .private } ?? true)
            && self.patch.retentionDays.satisfies { (1...FormLimits.retentionDaysMax).contains($0) }
            && self.actor.mayUse(self.key)
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.channel)
        writer.write(self.patch)
        writer.write(self.actor)
        writer.write(self.key)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.channel = try reader.read()
        self.patch = try reader.read()
        self.actor = try reader.read()
        self.key = try reader.readOptional()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) -> ChannelView {
        try machine.updateChannel(self.channel, self.patch, self.actor, self.key, &effects)
    }
}
