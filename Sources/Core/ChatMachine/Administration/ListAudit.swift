import ChatModel
import ClusterModel

/// Newest first.
package struct ListAudit: DirectoryQuery {
    package static let kind = QueryKind.audit
    package static var result: AnswerCase<(entries: [AuditEntry], before: UInt64?)> { .audit }

    package let filter: AuditFilter
    package let before: UInt64?
    package let limit: UInt32
    package let actor: Principal

    package init(_ filter: AuditFilter, before: UInt64?, limit: UInt32, by actor: Principal) {
        self.filter = filter
        self.before = before
        self.limit = limit
        self.actor = actor
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.filter)
        writer.write(number: self.before)
        writer.write(self.limit)
        writer.write(self.actor)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.filter = try reader.read()
        self.before = try reader.readOptionalNumber()
        self.limit = try reader.read()
        self.actor = try reader.read()
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<Answer> {
        try machine.auditAnswer(self.filter, self.before, self.limit, self.actor)
    }
}
