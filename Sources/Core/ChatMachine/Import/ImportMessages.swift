import ChatModel
import ClusterModel

/// Appends messages with their own times. Those that the channel has already are skipped.
///
/// From data version 6 it stops early if their roots lie in many pages. The counts say how many messages it has taken.
package struct ImportMessages: ChannelCommand {
    package static let kind = CommandKind.importMessages
    package static var result: ResultCase<ImportProgress> { .importProgress }
    package static var introducedIn: FeatureVersion { .fourth }
    /// Small, because all shards of a node wait while one command is applied.
    package static let countMax = 128

    package let channel: ChannelID
    /// Ascending by position.
    package let messages: [ImportedMessage]
    package let actor: Principal

    package init(_ channel: ChannelID, _ messages: [ImportedMessage], by actor: Principal) {
        self.channel = channel
        self.messages = messages
        self.actor = actor
    }

    package var isWellFormed: Bool {
        self.messages.count <= Self.countMax && self.messages.allSatisfy(\.isWellFormed)
            && zip(self.messages, self.messages.dropFirst()).allSatisfy { $0.position < $1.position }
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.channel)
        writer.write(self.messages)
        writer.write(self.actor)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.channel = try reader.read()
        self.messages = try reader.readArray(bytesEach: 32)
        self.actor = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) -> ImportProgress
    {
        try machine.importMessages(self.messages, to: self.channel, self.actor, &effects)
    }
}
