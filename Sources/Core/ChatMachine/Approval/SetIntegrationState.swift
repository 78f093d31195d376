import ChatModel
import ClusterModel

/// Approves or blocks an integration.
package struct SetIntegrationState: DirectoryCommand {
    package static let kind = CommandKind.setIntegrationState
    package static var introducedIn: FeatureVersion { .fifth }

    let id: IntegrationID
    let state: IntegrationState
    /// The version that the administrator has reviewed.
    let version: UInt64
    /// Random and not 0. A retry has the same.
    let decision: UInt64
    let actor: Principal

    package init(_ id: IntegrationID, _ state: IntegrationState, version: UInt64, decision: UInt64, by actor: Principal)
    {
        self.id = id
        self.state = state
        self.version = version
        self.decision = decision
        self.actor = actor
    }

    package var isWellFormed: Bool { self.state != .waiting && self.decision != 0 }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.id)
        writer.write(self.state)
        writer.writeVariable(self.version)
        writer.write(self.decision)
        writer.write(self.actor)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.id = try reader.read()
        self.state = try reader.read()
        self.version = try reader.readVariable()
        self.decision = try reader.read()
        self.actor = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        try machine.setIntegrationState(self, &effects)
    }
}
