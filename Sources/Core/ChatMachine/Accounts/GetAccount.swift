import ChatModel
import ClusterModel

package struct GetAccount: DirectoryQuery {
    package static let kind = QueryKind.account
    package static var result: AnswerCase<AccountRecord> { .account }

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

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<AccountRecord> {
        try machine.accountAnswer(self.user)
    }
}
