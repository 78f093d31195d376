import ChatModel
import ClusterModel

/// An administrator sets or clears the end of a guest's account. `.conflict` for an account that is no guest's.
package struct SetAccountEnd: DirectoryCommand {
    package static let kind = CommandKind.setAccountEnd
    package static var introducedIn: FeatureVersion { .fifth }

    package let user: UserID
    package let at: Timestamp?
    package let actor: Principal

    package init(of user: UserID, at: Timestamp?, by actor: Principal) {
        self.user = user
        self.at = at
        self.actor = actor
    }

    package var isWellFormed: Bool { true }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.user)
        writer.write(self.at)
        writer.write(self.actor)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.user = try reader.read()
        self.at = try reader.readOptional()
        self.actor = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        try machine.setAccountEnd(of: self.user, at: self.at, by: self.actor, &effects)
    }
}
