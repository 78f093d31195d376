import ChatModel
import ClusterModel

/// Moves the own read marker, never back.
package struct ReadChannel: ChannelCommand {
    package static let kind = CommandKind.readChannel
    package static var result: ResultCase<ReadState> { .read }

    package let channel: ChannelID
    package let seq: UInt64
    package let actor: Principal

    package init(_ channel: ChannelID, seq: UInt64, by actor: Principal) {
        self.channel = channel
        self.seq = seq
        self.actor = actor
    }

    package var isWellFormed: Bool { true }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.channel)
        writer.writeVariable(self.seq)
        writer.write(self.actor)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.channel = try reader.read()
        self.seq = try reader.readVariable()
        self.actor = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) -> ReadState {
        try machine.readChannel(self.channel, self.seq, self.actor, &effects)
    }
}
