import ChatModel
import ClusterModel

/// An effect that another shard's log decided, delivered at least once and applied once by its mark.
package struct ApplyEffect: Command {
    package static let kind = CommandKind.applyEffect
    package static var result: ResultCase<CommandResult> { .any }
    package static var awaitsEffects: Bool { false }

    package let entry: OutboxEntry
    /// Set by a leader that cannot read the history that the effect needs. The effect then fails, and those behind it go on.
    package var isBlocked: Bool = false

    package static let taggedFields: [TaggedField<Self>] = [TaggedField(1, \.isBlocked, since: .sixth)]

    package init(_ entry: OutboxEntry) {
        self.entry = entry
    }

    package var shardKey: ShardKey { self.entry.target }

    package var isWellFormed: Bool { true }

    /// Whether a channel may refuse the effect anyway. One that takes a right away must wait instead.
    package var mayFail: Bool {
        switch self.entry.effect {
        case .postScheduled, .joinDefaultChannel, .joinInvitedChannel, .joinAsImported: true
        default: false
        }
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.entry)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.entry = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) -> CommandResult
    {
        machine.receive(self.entry, isBlocked: self.isBlocked, &effects)
    }
}
