import ChatModel
import ClusterModel

/// Of a request whose key is complete.
package struct GetStoredAnswer: UserQuery {
    package static let kind = QueryKind.keyedAnswer
    package static var result: AnswerCase<StoredAnswer?> { .keyedAnswer }

    package let key: IdempotencyKey

    package init(_ key: IdempotencyKey) {
        self.key = key
    }

    package var user: UserID { self.key.user }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.key)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.key = try reader.read()
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<StoredAnswer?> {
        try machine.storedResponse(self.key)
    }
}
