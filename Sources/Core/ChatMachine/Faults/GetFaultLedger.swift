import ChatModel
import ClusterModel

/// Only nodes ask this. Since data version 7.
package struct GetFaultLedger: DirectoryQuery {
    package static let kind: QueryKind = .faultLedger
    package static var result: AnswerCase<FaultLedger> { .value() }

    package init() {}

    package func encode(into writer: inout ByteWriter) {}
    package init(from reader: inout ByteReader) throws(WireError) {}

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<FaultLedger> {
        .answer(machine.directory.faults)
    }
}
