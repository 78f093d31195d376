import ChatModel
import ClusterModel

/// The state that a user's links depend on. For nodes only; no client sees it.
package struct GetMailAccount: UserQuery {
    package static let kind = QueryKind.mailAccount
    package static var result: AnswerCase<MailAccount> { .mailAccount }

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

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<MailAccount> {
        .answer(try machine.mailAccount(of: self.user))
    }
}

extension AnswerCase<MailAccount> {
    package static var mailAccount: Self {
        Self(wrap: { .mailAccount($0) }, unwrap: { if case .mailAccount(let value) = $0 { value } else { nil } })
    }
}
