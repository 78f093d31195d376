import ChatModel
import ClusterModel

/// Opens an imported channel for use.
package struct FinishImport: ChannelCommand {
    package static let kind = CommandKind.finishImport
    package static var result: ResultCase<ImportProgress> { .importProgress }
    package static var introducedIn: FeatureVersion { .fourth }

    package let channel: ChannelID
    /// nil unless the export has it as archived. A time before the last event means that event's time.
    package let archivedAt: Timestamp?
    package let actor: Principal

    package init(_ channel: ChannelID, archivedAt: Timestamp?, by actor: Principal) {
        self.channel = channel
        self.archivedAt = archivedAt
        self.actor = actor
    }

    package var isWellFormed: Bool {
        true
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.channel)
        writer.write(self.archivedAt)
        writer.write(self.actor)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.channel = try reader.read()
        self.archivedAt = try reader.readOptional()
        self.actor = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) -> ImportProgress
    {
        try machine.finishImport(of: self.channel, archivedAt: self.archivedAt, self.actor, &effects)
    }
}
