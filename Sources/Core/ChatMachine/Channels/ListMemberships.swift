import ChatModel
import ClusterModel

/// Ids of the channels the user is in, by its sidebar's copy.
package struct ListMemberships: UserQuery {
    package static let kind = QueryKind.memberships
    package static var result: AnswerCase<[ChannelID]> { .memberships }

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

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<[ChannelID]> {
        guard let entry = machine.users[self.user] else { throw .notFound }
        return .answer(entry.memberships.filter(\.isMember).map(\.channel))
    }
}
