import ChatModel
import ClusterModel

/// The managed certificates with their private keys, sorted by id. Asked by nodes only.
package struct GetCertificates: DirectoryQuery {
    package static let kind = QueryKind.certificates
    package static var result: AnswerCase<[ManagedCertificate]> { .certificates }

    package init() {}

    package func encode(into writer: inout ByteWriter) {}
    package init(from reader: inout ByteReader) throws(WireError) {}

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<[ManagedCertificate]> {
        .answer(machine.directory.certificates.values.sorted { $0.id < $1.id })
    }
}

extension AnswerCase<[ManagedCertificate]> {
    package static var certificates: Self {
        Self(wrap: { .certificates($0) }, unwrap: { if case .certificates(let value) = $0 { value } else { nil } })
    }
}
