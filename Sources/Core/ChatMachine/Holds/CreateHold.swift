import ChatModel
import ClusterModel

/// Creates a legal hold, which is pending until the shards have applied it.
package struct CreateHold: DirectoryCommand {
    package static let kind = CommandKind.createHold
    package static var introducedIn: FeatureVersion { .fifth }

    package let hold: HoldID
    package let name: String
    package let scope: HoldScope
    package let actor: Principal

    package init(_ hold: HoldID, name: String, _ scope: HoldScope, by actor: Principal) {
        self.hold = hold
        self.name = name
        self.scope = scope
        self.actor = actor
    }

    package var isWellFormed: Bool {
        (1...Hold.nameBytesMax).contains(self.name.utf8.count) && self.scope.isWellFormed && !self.scope.isEmpty
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.hold)
        writer.write(self.name)
        writer.write(self.scope)
        writer.write(self.actor)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.hold = try reader.read()
        self.name = try reader.read(String.self, max: WireLimits.name)
        self.scope = try reader.read()
        self.actor = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        try machine.createHold(self.hold, self.name, self.scope, by: self.actor, &effects)
    }
}
