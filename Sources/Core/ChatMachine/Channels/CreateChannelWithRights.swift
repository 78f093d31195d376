import ChatModel
import ClusterModel

/// As `CreateNamedChannel`, for a channel that is restricted from its first event. Its posters become members.
package struct CreateChannelWithRights: ChannelCommand {
    package static let kind = CommandKind.createChannelWithRights
    package static var result: ResultCase<ChannelRecord> { .channel }
    package static var introducedIn: FeatureVersion { .fifth }

    let creation: CreateNamedChannel
    let rights: ChannelRightsPatch

    package init(_ creation: CreateNamedChannel, _ rights: ChannelRightsPatch) {
        self.creation = creation
        self.rights = rights
    }

    package var channel: ChannelID { self.creation.channel }
    package var isWellFormed: Bool { self.creation.isWellFormed && self.rights.isWellFormed }

    package func encode(into writer: inout ByteWriter) {
        self.creation.encode(into: &writer)
        writer.write(self.rights)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.creation = try CreateNamedChannel(from: &reader)
        self.rights = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) -> ChannelRecord
    {
        try machine.createChannel(self, &effects)
    }
}
