import ChatModel
import ClusterModel

/// The administrators' list, oldest first. Since data version 5.
package struct ListOAuthClients: DirectoryQuery {
    package static let kind = QueryKind.oauthClients
    package static var result: AnswerCase<[OAuthClient]> { .list() }

    package init() {}

    package func encode(into writer: inout ByteWriter) {}
    package init(from reader: inout ByteReader) throws(WireError) {}

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<[OAuthClient]> {
        .answer(machine.oauth.clients)
    }
}
