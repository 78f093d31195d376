import ChatModel
import ClusterModel

/// What the directory has decided about the user; the newer version wins.
package struct SetStandingCopy: UserCommand {
    package static let kind = CommandKind.setStandingCopy

    package let user: UserID
    package let standing: Standing

    package init(_ user: UserID, _ standing: Standing) {
        self.user = user
        self.standing = standing
    }

    package var isWellFormed: Bool { true }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.user)
        writer.write(self.standing)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.user = try reader.read()
        self.standing = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        try machine.setStandingCopy(self.user, self.standing, &effects)
    }
}
