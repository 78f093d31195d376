import ChatModel
import ClusterModel

/// Without the password hash.
package struct GetProfile: UserQuery {
    package static let kind = QueryKind.profile
    package static var result: AnswerCase<(user: UserRecord, profile: ProfileExtra)> { .profile }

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

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<Answer> {
        try machine.profileAnswer(self.user)
    }
}
