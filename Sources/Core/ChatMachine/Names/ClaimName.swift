import ChatModel
import ClusterModel

/// Reserves a name for a channel, to replace its name of `epoch`. The epoch is 0 before the channel exists.
package struct ClaimName: DirectoryCommand {
    package static let kind = CommandKind.claimName

    package let name: UniqueName
    package let channel: ChannelID
    package let listed: Bool
    package let epoch: UInt64

    package init(_ name: UniqueName, _ channel: ChannelID, listed: Bool, epoch: UInt64) {
        self.name = name
        self.channel = channel
        self.listed = listed
        self.epoch = epoch
    }

    package var isWellFormed: Bool {
        self.name.name.fits(1...FormLimits.nameBytesMax) && self.name.kind == .channel
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.name)
        writer.write(self.channel)
        writer.write(self.listed)
        writer.writeVariable(self.epoch)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.name = try reader.read()
        self.channel = try reader.read()
        self.listed = try reader.read()
        self.epoch = try reader.readVariable()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        try machine.claim(self.name, self.channel, self.listed, self.epoch, &effects)
    }
}
