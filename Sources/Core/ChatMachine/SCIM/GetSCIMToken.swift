import ChatModel
import ClusterModel

/// The SCIM token's record, if there is one. Asked by nodes only.
package struct GetSCIMToken: DirectoryQuery {
    package static let kind = QueryKind.scimToken
    package static var result: AnswerCase<SCIMToken?> { .scimToken }

    package init() {}

    package func encode(into writer: inout ByteWriter) {}
    package init(from reader: inout ByteReader) throws(WireError) {}

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<SCIMToken?> {
        .answer(machine.directory.scim.token)
    }
}

extension AnswerCase<SCIMToken?> {
    package static var scimToken: Self {
        Self(wrap: { .scimToken($0) }, unwrap: { if case .scimToken(let value) = $0 { .some(value) } else { .none } })
    }
}
