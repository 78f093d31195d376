import ChatModel
import ClusterModel

/// As `user`, with the password hash: for the node that signs a user in.
package struct GetCredentials: UserQuery {
    package static let kind = QueryKind.credentials
    package static var result: AnswerCase<UserRecord> { .user }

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

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<UserRecord> {
        guard let entry = machine.users[self.user] else { throw .notFound }
        return .answer(entry.record)
    }
}
