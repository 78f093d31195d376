import ChatModel
import ClusterModel

/// The channel of these people, and of them only; its id follows from theirs.
package struct OpenDirect: ChannelCommand {
    package static let kind = CommandKind.openDirect
    package static var result: ResultCase<(channel: ChannelRecord, isNew: Bool)> { .opened }

    package let channel: ChannelID
    package let users: [UserID]
    package let actor: Principal

    package init(_ channel: ChannelID, _ users: [UserID], by actor: Principal) {
        self.channel = channel
        self.users = users
        self.actor = actor
    }

    package var isWellFormed: Bool {
        (1...FormLimits.directPeopleMax).contains(self.users.count)
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.channel)
        writer.write(self.users)
        writer.write(self.actor)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.channel = try reader.read()
        self.users = try reader.readArray(bytesEach: 16)
        self.actor = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) -> Answer {
        try machine.openDirect(self.channel, self.users, self.actor, &effects)
    }
}
