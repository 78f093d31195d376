import ChatModel
import ClusterModel

package struct SetChannelRole: ChannelCommand, KeyedCommand {
    package static let kind = CommandKind.setChannelRole
    package static var result: ResultCase<(channel: ChannelRecord, seq: UInt64)> { .membership }

    package let channel: ChannelID
    package let user: UserID
    package let role: ChannelRole
    package let actor: Principal
    package var key: IdempotencyKey?

    package init(
        _ channel: ChannelID, _ user: UserID, _ role: ChannelRole, by actor: Principal, _ key: IdempotencyKey? = nil
    ) {
        self.channel = channel
        self.user = user
        self.role = role
        self.actor = actor
        self.key = key
    }

    package var isWellFormed: Bool {
        self.actor.mayUse(self.key)
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.channel)
        writer.write(self.user)
        writer.write(self.role)
        writer.write(self.actor)
        writer.write(self.key)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.channel = try reader.read()
        self.user = try reader.read()
        self.role = try reader.read()
        self.actor = try reader.read()
        self.key = try reader.readOptional()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) -> Answer {
        try machine.setChannelRole(self.channel, self.user, self.role, self.actor, self.key, &effects)
    }
}
