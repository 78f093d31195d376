import ChatModel
import ClusterModel

/// The user's sections, favorites and closed conversations.
package struct GetSidebarLayout: UserQuery {
    package static let kind = QueryKind.sidebarLayout
    package static var result: AnswerCase<SidebarLayout> { .sidebarLayout }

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

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<SidebarLayout> {
        guard let entry = machine.users[self.user] else { throw .notFound }
        return .answer(entry.extras.sidebar)
    }
}
