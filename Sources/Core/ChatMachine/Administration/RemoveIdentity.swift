import ChatModel
import ClusterModel

/// Removes the user's identity at a provider, if there is one. Unlike the owner, an administrator may remove any.
package struct RemoveIdentity: DirectoryCommand {
    package static let kind = CommandKind.removeIdentity
    package static var introducedIn: FeatureVersion { .fifth }

    package let provider: String
    package let user: UserID
    /// nil for the operator of a node.
    package let actor: Principal?

    package init(_ provider: String, from user: UserID, by actor: Principal?) {
        self.provider = provider
        self.user = user
        self.actor = actor
    }

    package var isWellFormed: Bool { self.provider.fits(1...IdentityKey.providerBytesMax) }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.provider)
        writer.write(self.user)
        writer.write(self.actor)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.provider = try reader.read(String.self, max: IdentityKey.providerBytesMax)
        self.user = try reader.read()
        self.actor = try reader.readOptional()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        if let actor = self.actor, let refusal = machine.refusal(of: actor, below: .admin) { throw refusal }
        let linked = machine.identities(of: self.user)
        let rest = linked.filter { $0.key.provider != self.provider }
        guard rest.count < linked.count else { return }
        // The operator resets a password to get an administrator back in, whose role may come from this provider.
        try machine.forgetProvider(self.provider, of: self.user, keepsRole: self.actor == nil, &effects)
        machine.put(rest, of: self.user, &effects)
        machine.audit(
            "user.unlink_identity", self.user.description, [("provider", self.provider)], by: self.actor?.user, &effects
        )
    }
}
