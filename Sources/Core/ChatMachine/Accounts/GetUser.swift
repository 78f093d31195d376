import ChatModel
import ClusterModel

package struct GetUser: UserQuery {
    package static let kind = QueryKind.user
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
        guard var record = machine.users[self.user]?.record else { throw .notFound }
        record.passwordHash = ""
        return .answer(record)
    }
}
