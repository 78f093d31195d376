import ChatModel
import ClusterModel

/// Which of these accounts were imported, are active and have never been linked to a provider.
/// Whether one has a password by now is known only to its own shard.
package struct FindUnclaimedAccounts: DirectoryQuery {
    package static let kind = QueryKind.unclaimedAccounts
    package static var result: AnswerCase<[UserID]> { .users }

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

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<[UserID]> {
        .answer(
            self.users.filter {
                machine.directory.unclaimed.contains($0) && machine.account($0)?.deactivatedAt == nil
                    && !machine.isClaimedBySCIM($0)
            })
    }
}
