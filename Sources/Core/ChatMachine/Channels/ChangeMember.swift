import ChatModel
import ClusterModel

/// Brings a person in or lets it go, as the four commands of membership do, and is recognised by its key: a copy that
/// arrives after something else has happened changes nothing.
package struct ChangeMember: ChannelCommand {
    package static let kind = CommandKind.changeMember
    package static var result: ResultCase<(channel: ChannelRecord, seq: UInt64)> { .membership }

    package let channel: ChannelID
    package let user: UserID
    package let isMember: Bool
    package let actor: Principal
    package let key: IdempotencyKey

    package init(_ channel: ChannelID, _ user: UserID, isMember: Bool, by actor: Principal, _ key: IdempotencyKey) {
        self.channel = channel
        self.user = user
        self.isMember = isMember
        self.actor = actor
        self.key = key
    }

    package var isWellFormed: Bool {
        self.actor.mayUse(self.key)
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.channel)
        writer.write(self.user)
        writer.write(self.isMember)
        writer.write(self.actor)
        writer.write(self.key)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.channel = try reader.read()
        self.user = try reader.read()
        self.isMember = try reader.read()
        self.actor = try reader.read()
        self.key = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) -> Answer {
        try machine.changeMember(self.channel, self.user, self.isMember, self.actor, self.key, &effects)
    }
}
