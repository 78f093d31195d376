import ChatModel
import ClusterModel

/// Carries out what is due by the log's clock.
package struct TimersDue: OwnCommand {
    package static let kind = CommandKind.timersDue
    package static var awaitsEffects: Bool { false }

    package init() {}

    package var isWellFormed: Bool { true }

    package func encode(into writer: inout ByteWriter) {}
    package init(from reader: inout ByteReader) throws(WireError) {}

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        try machine.timersDue(&effects)
    }
}
