import ChatModel
import ClusterModel

/// `folded` is reserved in the directory; `epoch` is that of the name it replaces.
package struct RenameChannel: ChannelCommand, KeyedCommand {
    package static let kind = CommandKind.renameChannel
    package static var result: ResultCase<ChannelView> { .channelView }

    package let channel: ChannelID
    package let name: String
    package let folded: String
    package let epoch: UInt64
    package let actor: Principal
    package var key: IdempotencyKey?

    package init(
        _ channel: ChannelID, name: String, folded: String, epoch: UInt64, by actor: Principal,
        _ key: IdempotencyKey? = nil
    ) {
        self.channel = channel
        self.name = name
        self.folded = folded
        self.epoch = epoch
        self.actor = actor
        self.key = key
    }

    package var isWellFormed: Bool {
        self.name.fits(1...FormLimits.nameBytesMax) && self.folded.fits(1...FormLimits.nameBytesMax)
            && self.actor.mayUse(self.key)
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.channel)
        writer.write(self.name)
        writer.write(self.folded)
        writer.writeVariable(self.epoch)
        writer.write(self.actor)
        writer.write(self.key)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.channel = try reader.read()
        self.name = try reader.read(String.self, max: WireLimits.name)
        self.folded = try reader.read(String.self, max: WireLimits.name)
        self.epoch = try reader.readVariable()
        self.actor = try reader.read()
        self.key = try reader.readOptional()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) -> ChannelView {
        try machine.renameChannel(self.channel, self.name, self.folded, self.epoch, self.actor, self.key, &effects)
    }
}
