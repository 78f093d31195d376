import ChatModel
import ClusterModel

/// A person adds or removes one of their second factors, or replaces their recovery codes.
package struct ChangeSecondFactors: UserCommand {
    package static let kind = CommandKind.changeSecondFactors
    package static var introducedIn: FeatureVersion { .fourth }

    package let actor: Principal
    package let change: FactorChange
    /// Whether the workspace requires a second factor of the actor.
    package let isRequired: Bool
    /// Random. It identifies a command that is sent again.
    package let request: UInt64

    package init(_ change: FactorChange, by actor: Principal, isRequired: Bool, request: UInt64) {
        self.actor = actor
        self.change = change
        self.isRequired = isRequired
        self.request = request
    }

    package var user: UserID { self.actor.user }
    package var isWellFormed: Bool { self.change.isWellFormed }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.actor)
        writer.write(self.change)
        writer.write(self.isRequired)
        writer.write(self.request)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.actor = try reader.read()
        self.change = try reader.read()
        self.isRequired = try reader.read()
        self.request = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        try machine.changeSecondFactors(self, &effects)
    }
}
