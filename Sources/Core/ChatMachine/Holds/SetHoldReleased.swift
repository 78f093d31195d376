import ChatModel
import ClusterModel

/// Starts the seven days after which a legal hold ends, or stops them.
package struct SetHoldReleased: DirectoryCommand {
    package static let kind = CommandKind.setHoldReleased
    package static var introducedIn: FeatureVersion { .fifth }

    package let hold: HoldID
    package let isReleased: Bool
    package let actor: Principal

    package init(_ hold: HoldID, _ isReleased: Bool, by actor: Principal) {
        self.hold = hold
        self.isReleased = isReleased
        self.actor = actor
    }

    package var isWellFormed: Bool { true }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.hold)
        writer.write(self.isReleased)
        writer.write(self.actor)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.hold = try reader.read()
        self.isReleased = try reader.read()
        self.actor = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        try machine.setHoldReleased(self.hold, self.isReleased, by: self.actor, &effects)
    }
}
