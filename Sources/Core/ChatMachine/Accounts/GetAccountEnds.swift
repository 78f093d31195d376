import ChatModel
import ClusterModel

/// The ends of those accounts that have one. Since data version 5.
package struct GetAccountEnds: DirectoryQuery {
    package static let kind = QueryKind.accountEnds
    package static var result: AnswerCase<[AccountEnd]> { .list() }

    package let users: [UserID]

    package init(_ users: [UserID]) {
        self.users = users
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.users)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.users = try reader.readArray(bytesEach: 16)
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<[AccountEnd]> {
        .answer(
            self.users.compactMap { user in machine.directory.accountEnds[user].map { AccountEnd(of: user, at: $0) } })
    }
}
