import ChatModel
import ClusterModel

/// Lets ids of Slack stand for what an import has brought. An id keeps its subject unless the new alias replaces it.
package struct ImportSlackAliases: DirectoryCommand {
    package static let kind = CommandKind.importSlackAliases
    package static var introducedIn: FeatureVersion { .fifth }
    package static let countMax = 500

    private let aliases: [NewSlackAlias]
    private let actor: Principal

    package init(_ aliases: [NewSlackAlias], by actor: Principal) {
        self.aliases = aliases
        self.actor = actor
    }

    package var isWellFormed: Bool { self.aliases.count <= Self.countMax && self.aliases.allSatisfy(\.isWellFormed) }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.aliases)
        writer.write(self.actor)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.aliases = try reader.readArray(bytesEach: 4)
        self.actor = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        try machine.importAliases(self.aliases, self.actor, &effects)
    }
}
