import ChatModel
import ClusterModel

/// Carries out what is due by the log's clock.
package struct TimersDue: OwnCommand {
    package static let kind = CommandKind.timersDue
    package static var awaitsEffects: Bool { false }

    package var spared: SparedWork = SparedWork()

    package static let taggedFields: [TaggedField<Self>] = [
        TaggedField(1, \.spared.postponed, since: .sixth),
        TaggedField(2, \.spared.skipped, since: .sixth),
    ]

    package init() {}

    package var isWellFormed: Bool { true }

    package func encode(into writer: inout ByteWriter) {}
    package init(from reader: inout ByteReader) throws(WireError) {}

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        machine.spared = self.spared
        defer { machine.spared = SparedWork() }
        try machine.timersDue(&effects)
    }
}
