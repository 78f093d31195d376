import ChatModel
import ClusterModel

package struct ListDrafts: UserQuery {
    package static let kind = QueryKind.drafts
    package static var result: AnswerCase<[Draft]> { .drafts }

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

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<[Draft]> {
        try machine.draftsAnswer(self.user)
    }
}
