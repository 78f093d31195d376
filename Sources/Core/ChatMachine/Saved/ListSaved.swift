import ChatModel
import ClusterModel

/// All of a user's saved messages, the most recently saved first. Since data version 4.
package struct ListSaved: UserQuery {
    package static let kind = QueryKind.saved
    package static var result: AnswerCase<[SavedMessage]> { .saved }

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

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<[SavedMessage]> {
        guard machine.users[self.user] != nil else { throw .notFound }
        return .answer(machine.saved(by: self.user))
    }
}
