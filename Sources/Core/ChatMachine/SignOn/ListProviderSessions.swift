import ChatModel
import ClusterModel

/// The user's live sessions that came through OIDC or SAML. Nodes know the query since data version 4.
package struct ListProviderSessions: UserQuery {
    package static let kind = QueryKind.providerSessions
    package static var result: AnswerCase<[ProviderSession]> {
        AnswerCase(
            wrap: { .providerSessions($0) },
            unwrap: { if case .providerSessions(let value) = $0 { value } else { nil } })
    }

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

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<[ProviderSession]> {
        .answer(machine.liveProviderSessions(of: self.user))
    }
}
