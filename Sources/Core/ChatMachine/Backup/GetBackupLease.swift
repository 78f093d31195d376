import ChatModel
import ClusterModel

/// The backup's lease, or nil if no node has ever claimed it. Asked by nodes only.
package struct GetBackupLease: DirectoryQuery {
    package static let kind = QueryKind.backupLease
    package static var result: AnswerCase<BackupLease?> { .backupLease }

    package init() {}

    package func encode(into writer: inout ByteWriter) {}
    package init(from reader: inout ByteReader) throws(WireError) {}

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<BackupLease?> {
        .answer(machine.directory.backupLease)
    }
}

extension AnswerCase<BackupLease?> {
    package static var backupLease: Self {
        Self(wrap: { .backupLease($0) }, unwrap: { if case .backupLease(let value) = $0 { .some(value) } else { nil } })
    }
}
