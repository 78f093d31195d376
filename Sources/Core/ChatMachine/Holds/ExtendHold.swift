import ChatModel
import ClusterModel

/// Renames a legal hold, or adds to its scope.
package struct ExtendHold: DirectoryCommand {
    package static let kind = CommandKind.extendHold
    package static var introducedIn: FeatureVersion { .fifth }

    package let hold: HoldID
    package let name: String?
    package let added: HoldScope
    package let actor: Principal

    package init(_ hold: HoldID, name: String? = nil, adding added: HoldScope = HoldScope(), by actor: Principal) {
        self.hold = hold
        self.name = name
        self.added = added
        self.actor = actor
    }

    package var isWellFormed: Bool {
        (1...Hold.nameBytesMax).contains(self.name?.utf8.count ?? 1) && self.added.isWellFormed
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.hold)
        writer.write(self.name != nil)
        if let name = self.name { writer.write(name) }
        writer.write(self.added)
        writer.write(self.actor)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.hold = try reader.read()
        self.name = try reader.readOptionalText(max: WireLimits.name)
        self.added = try reader.read()
        self.actor = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        try machine.extendHold(self.hold, name: self.name, by: self.added, self.actor, &effects)
    }
}
