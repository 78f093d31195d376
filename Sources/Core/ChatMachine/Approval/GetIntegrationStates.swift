import ChatModel
import ClusterModel

/// The states of integrations that the caller has found already, in the same order. Since data version 5.
package struct GetIntegrationStates: DirectoryQuery {
    package static let kind = QueryKind.integrationStates
    package static var result: AnswerCase<[IntegrationState]> { .list() }

    private let ids: [IntegrationID]

    package init(_ ids: [IntegrationID]) { self.ids = ids }

    package func encode(into writer: inout ByteWriter) { writer.write(self.ids) }
    package init(from reader: inout ByteReader) throws(WireError) { self.ids = try reader.readArray(bytesEach: 17) }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<[IntegrationState]> {
        .answer(self.ids.map { machine.approval(of: $0).state })
    }
}
