import ChatModel
import ClusterModel

/// Replaces or revokes the SCIM token.
package struct SetSCIMToken: DirectoryCommand {
    package static let kind = CommandKind.setSCIMToken
    package static var introducedIn: FeatureVersion { .fourth }

    /// nil revokes.
    package let digest: Digest?
    package let provider: String?
    package let actor: Principal

    package init(_ digest: Digest?, provider: String?, by actor: Principal) {
        self.digest = digest
        self.provider = provider
        self.actor = actor
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.digest)
        writer.write(self.provider)
        writer.write(self.actor)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.digest = try reader.readOptional()
        self.provider = try reader.readOptionalText(max: WireLimits.name)
        self.actor = try reader.read()
    }

    package var isWellFormed: Bool {
        self.provider?.fits(1...FormLimits.nameBytesMax) ?? true
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        try machine.setSCIMToken(self, &effects)
    }
}
