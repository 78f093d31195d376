import ChatModel
import ClusterModel

/// The user's ended sessions whose revocations the directory has not confirmed yet. Since data version 6.
package struct ListPendingRevocations: UserQuery {
    package static let kind = QueryKind.pendingRevocations
    package static var result: AnswerCase<[SessionID]> { .list() }

    package let user: UserID

    package init(_ user: UserID) {
        self.user = user
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.user)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.user = try reader.read()
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<[SessionID]> {
        var sessions: [SessionID] = []
        for entry in machine.outbox {
            guard case .revokeSession(let session, let user, _) = entry.effect, user == self.user else { continue }
            sessions.append(session)
        }
        return .answer(sessions)
    }
}
