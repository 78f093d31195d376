import ChatModel
import ClusterModel

/// The effects of this shard towards `target` up to and with `through` have been applied there.
package struct OutboxDelivered: OwnCommand {
    package static let kind = CommandKind.outboxDelivered
    package static var awaitsEffects: Bool { false }

    package let target: ShardID
    package let through: OutboxPosition

    package init(target: ShardID, through: OutboxPosition) {
        self.target = target
        self.through = through
    }

    package var isWellFormed: Bool { true }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.target)
        writer.write(self.through)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.target = try reader.read()
        self.through = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        try machine.delivered(self.target, self.through, &effects)
    }
}
