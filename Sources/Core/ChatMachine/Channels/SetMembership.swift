import ChatModel
import ClusterModel

/// The sidebar's copy of a membership. `version` is the channel's seq of the change; older ones are ignored.
package struct SetMembership: UserCommand {
    package static let kind = CommandKind.setMembership
    package static var awaitsEffects: Bool { false }

    package let user: UserID
    package let channel: ChannelID
    package let isMember: Bool
    package let version: UInt64

    package init(_ user: UserID, _ channel: ChannelID, isMember: Bool, version: UInt64) {
        self.user = user
        self.channel = channel
        self.isMember = isMember
        self.version = version
    }

    package var isWellFormed: Bool { true }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.user)
        writer.write(self.channel)
        writer.write(self.isMember)
        writer.writeVariable(self.version)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.user = try reader.read()
        self.channel = try reader.read()
        self.isMember = try reader.read()
        self.version = try reader.readVariable()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        try machine.setMembership(self.user, self.channel, self.isMember, self.version, &effects)
    }
}
