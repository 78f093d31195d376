import ChatModel
import ClusterModel

/// Makes a channel public that an import made private. The importer knows from the export that it was public.
package struct PublishImportedChannel: ChannelCommand {
    package static let kind = CommandKind.publishImportedChannel
    package static var result: ResultCase<ImportProgress> { .importProgress }
    package static var introducedIn: FeatureVersion { .fifth }

    package let channel: ChannelID
    /// Otherwise a channel that people have used since its import is refused with `.conflict`.
    package let evenIfUsed: Bool
    package let actor: Principal

    package init(_ channel: ChannelID, evenIfUsed: Bool, by actor: Principal) {
        self.channel = channel
        self.evenIfUsed = evenIfUsed
        self.actor = actor
    }

    package var isWellFormed: Bool { true }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.channel)
        writer.write(self.evenIfUsed)
        writer.write(self.actor)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.channel = try reader.read()
        self.evenIfUsed = try reader.read()
        self.actor = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) -> ImportProgress
    {
        try machine.publishImported(self.channel, evenIfUsed: self.evenIfUsed, self.actor, &effects)
    }
}
