import ChatModel
import ClusterModel

package struct EndSession: UserCommand {
    package static let kind = CommandKind.endSession

    package let user: UserID
    package let session: SessionID

    package init(_ user: UserID, _ session: SessionID) {
        self.user = user
        self.session = session
    }

    package var isWellFormed: Bool { true }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.user)
        writer.write(self.session)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.user = try reader.read()
        self.session = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        try machine.end(self.user, self.session, &effects)
    }
}
