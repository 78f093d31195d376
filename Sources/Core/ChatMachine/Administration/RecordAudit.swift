import ChatModel
import ClusterModel

/// What no command decides: from gateways.
package struct RecordAudit: DirectoryCommand {
    package static let kind = CommandKind.recordAudit

    package let note: AuditNote

    package init(_ note: AuditNote) {
        self.note = note
    }

    package var isWellFormed: Bool {
        self.note.isWellFormed
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.note)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.note = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        try machine.recordAudit(self.note, &effects)
    }
}
