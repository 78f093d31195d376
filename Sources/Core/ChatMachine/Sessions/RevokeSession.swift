import ChatModel
import ClusterModel

/// Effect of an ended session: no node accepts its access tokens any more. Kept until `until`.
package struct RevokeSession: DirectoryCommand {
    package static let kind = CommandKind.revokeSession
    package static var awaitsEffects: Bool { false }

    package let session: SessionID
    package let user: UserID
    package let until: Timestamp

    package init(_ session: SessionID, _ user: UserID, until: Timestamp) {
        self.session = session
        self.user = user
        self.until = until
    }

    package var isWellFormed: Bool { true }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.session)
        writer.write(self.user)
        writer.write(self.until)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.session = try reader.read()
        self.user = try reader.read()
        self.until = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        try machine.revoke(self.session, self.user, self.until, &effects)
    }
}
