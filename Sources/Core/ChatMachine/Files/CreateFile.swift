import ChatModel
import ClusterModel

/// Begins an upload. The same file again is the same answer.
package struct CreateFile: FileCommand {
    package static let kind = CommandKind.createFile
    package static var result: ResultCase<FileRecord> { .file }

    package let record: FileRecord
    /// Bytes that the person may keep in one shard; nil for any number.
    package let quota: UInt64?
    package let actor: Principal
    package var file: FileID { self.record.id }

    package init(_ record: FileRecord, quota: UInt64? = nil, by actor: Principal) {
        self.record = record
        self.quota = quota
        self.actor = actor
    }

    package var isWellFormed: Bool { self.record.isWellFormed && self.record.uploader == self.actor.user }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.record)
        writer.write(number: self.quota)
        writer.write(self.actor)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.record = try reader.read()
        self.quota = try reader.readOptionalNumber()
        self.actor = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) -> FileRecord {
        try machine.createFile(self.record, quota: self.quota, self.actor, &effects)
    }
}
