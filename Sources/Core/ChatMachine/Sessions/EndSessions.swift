import ChatModel
import ClusterModel

/// All of the user's sessions but one.
package struct EndSessions: UserCommand {
    package static let kind = CommandKind.endSessions

    package let user: UserID
    package let keeping: SessionID?

    package init(_ user: UserID, keeping: SessionID?) {
        self.user = user
        self.keeping = keeping
    }

    package var isWellFormed: Bool { true }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.user)
        writer.write(self.keeping)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.user = try reader.read()
        self.keeping = try reader.readOptional()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        try machine.endSessions(self.user, self.keeping, &effects)
    }
}
