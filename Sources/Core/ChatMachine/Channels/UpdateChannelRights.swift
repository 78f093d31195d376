import ChatModel
import ClusterModel

/// As `UpdateChannel`, and changes the channel's rights in the same step.
package struct UpdateChannelRights: ChannelCommand, KeyedCommand {
    package static let kind = CommandKind.updateChannelRights
    package static var result: ResultCase<ChannelView> { .channelView }
    package static var introducedIn: FeatureVersion { .fifth }

    private var update: UpdateChannel
    private let rights: ChannelRightsPatch

    package init(_ update: UpdateChannel, _ rights: ChannelRightsPatch) {
        self.update = update
        self.rights = rights
    }

    package var channel: ChannelID { self.update.channel }
    package var actor: Principal { self.update.actor }
    package var key: IdempotencyKey? {
        get { self.update.key }
        set { self.update.key = newValue }
    }

    package var isWellFormed: Bool { self.update.isWellFormed && self.rights.isWellFormed }

    package func encode(into writer: inout ByteWriter) {
        self.update.encode(into: &writer)
        writer.write(self.rights)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.update = try UpdateChannel(from: &reader)
        self.rights = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) -> ChannelView {
        try machine.updateChannel(self.channel, self.update.patch, rights: self.rights, self.actor, self.key, &effects)
    }
}
