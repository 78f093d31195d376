import ChatModel
import ClusterModel

package struct StartSession: UserCommand {
    package static let kind = CommandKind.startSession
    package static var result: ResultCase<SessionRecord> { .session }

    package let session: SessionRecord

    package init(_ session: SessionRecord) {
        self.session = session
    }

    package var user: UserID { self.session.user }

    package var isWellFormed: Bool {
        self.session.generation <= FormLimits.generationMax
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.session)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.session = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) -> SessionRecord
    {
        try machine.start(self.session, &effects)
    }
}
