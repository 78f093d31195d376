import ChatModel
import ClusterModel

package struct JoinChannel: ChannelCommand {
    package static let kind = CommandKind.joinChannel
    package static var result: ResultCase<(channel: ChannelRecord, seq: UInt64)> { .membership }

    package let channel: ChannelID
    package let actor: Principal

    package init(_ channel: ChannelID, by actor: Principal) {
        self.channel = channel
        self.actor = actor
    }

    package var isWellFormed: Bool { true }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.channel)
        writer.write(self.actor)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.channel = try reader.read()
        self.actor = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) -> Answer {
        try machine.join(self.channel, self.actor, &effects)
    }

    package func settingKey(_ key: (Principal) -> IdempotencyKey) -> any Command {
        ChangeMember(self.channel, self.actor.user, isMember: true, by: self.actor, key(self.actor))
    }
}
