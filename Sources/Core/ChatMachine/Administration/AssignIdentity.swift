import ChatModel
import ClusterModel

/// An administrator links an identity to an account. It is refused as `LinkIdentity` is.
package struct AssignIdentity: DirectoryCommand {
    package static let kind = CommandKind.assignIdentity
    package static var introducedIn: FeatureVersion { .fifth }

    package let identity: IdentityKey
    package let user: UserID
    package let actor: Principal

    package init(_ identity: IdentityKey, to user: UserID, by actor: Principal) {
        self.identity = identity
        self.user = user
        self.actor = actor
    }

    package var isWellFormed: Bool { self.identity.isWellFormed }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.identity)
        writer.write(self.user)
        writer.write(self.actor)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.identity = try reader.read()
        self.user = try reader.read()
        self.actor = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        if let refusal = machine.refusal(of: self.actor, below: .admin) { throw refusal }
        try machine.linkIdentity(
            LinkIdentity(self.identity, to: self.user, isOwnAction: false), by: self.actor.user, &effects)
    }
}
