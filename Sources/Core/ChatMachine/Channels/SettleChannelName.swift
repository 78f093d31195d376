import ChatModel
import ClusterModel

/// Decides a channel name that stayed reserved: held here, or never any more. The directory is told which.
package struct SettleChannelName: ChannelCommand {
    package static let kind = CommandKind.settleChannelName

    package let channel: ChannelID
    package let folded: String

    package init(_ channel: ChannelID, folded: String) {
        self.channel = channel
        self.folded = folded
    }

    package var isWellFormed: Bool {
        self.folded.fits(1...FormLimits.nameBytesMax)
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.channel)
        writer.write(self.folded)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.channel = try reader.read()
        self.folded = try reader.read(String.self, max: WireLimits.name)
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        try machine.settleChannelName(self.channel, self.folded, &effects)
    }
}
