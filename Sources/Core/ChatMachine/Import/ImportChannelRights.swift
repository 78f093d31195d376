import ChatModel
import ClusterModel

/// Gives an imported channel the rights that it had. A channel that is in use keeps its own.
package struct ImportChannelRights: ChannelCommand {
    package static let kind = CommandKind.importChannelRights
    package static var introducedIn: FeatureVersion { .fifth }

    package let channel: ChannelID
    private let rights: ChannelRightsPatch
    private let actor: Principal

    package init(_ channel: ChannelID, _ rights: ChannelRightsPatch, by actor: Principal) {
        self.channel = channel
        self.rights = rights
        self.actor = actor
    }

    package var isWellFormed: Bool { self.rights.isWellFormed }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.channel)
        writer.write(self.rights)
        writer.write(self.actor)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.channel = try reader.read()
        self.rights = try reader.read()
        self.actor = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        try machine.importRights(self.rights, of: self.channel, self.actor, &effects)
    }
}
