import ChatModel
import ClusterModel

/// An administrator renames an account. `.nameTaken` if another account has or had the name; `.quota` after too many.
package struct ChangeUsername: DirectoryCommand {
    package static let kind = CommandKind.changeUsername
    package static var introducedIn: FeatureVersion { .fifth }
    package static let formerNamesMax = 20

    package let user: UserID
    package let username: String
    package let actor: Principal

    package init(of user: UserID, to username: String, by actor: Principal) {
        self.user = user
        self.username = username
        self.actor = actor
    }

    package var isWellFormed: Bool { self.username.fits(1...FormLimits.nameBytesMax) }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.user)
        writer.write(self.username)
        writer.write(self.actor)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.user = try reader.read()
        self.username = try reader.read(String.self, max: WireLimits.name)
        self.actor = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        try machine.changeUsername(of: self.user, to: self.username, by: self.actor, &effects)
    }
}
