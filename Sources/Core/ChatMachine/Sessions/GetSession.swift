import ChatModel
import ClusterModel

package struct GetSession: UserQuery {
    package static let kind = QueryKind.session
    package static var result: AnswerCase<SessionRecord> { .session }

    package let user: UserID
    package let session: SessionID

    package init(_ user: UserID, _ session: SessionID) {
        self.user = user
        self.session = session
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.user)
        writer.write(self.session)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.user = try reader.read()
        self.session = try reader.read()
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<SessionRecord> {
        guard let sessions = machine.users[self.user]?.sessions else { throw .sessionEnded }
        let (place, isPresent) = sessions.place(of: self.session, by: \.id)
        guard isPresent, sessions[place].expiresAt > machine.steadyClock else { throw .sessionEnded }
        return .answer(machine.limited(sessions[place]))
    }
}
