import ChatModel
import ClusterModel

/// An effect that another shard's log decided, delivered at least once and applied once by its mark.
package struct ApplyEffect: Command {
    package static let kind = CommandKind.applyEffect
    package static var result: ResultCase<CommandResult> { .any }
    package static var awaitsEffects: Bool { false }

    package let entry: OutboxEntry

    package init(_ entry: OutboxEntry) {
        self.entry = entry
    }

    package var shardKey: ShardKey { self.entry.target }

    package var isWellFormed: Bool { true }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.entry)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.entry = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) -> CommandResult
    {
        machine.receive(self.entry, &effects)
    }
}
