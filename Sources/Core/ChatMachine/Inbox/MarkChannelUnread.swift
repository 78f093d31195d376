import ChatModel
import ClusterModel

/// Moves the own read marker back, so that the messages from `seq` on are unread.
package struct MarkChannelUnread: ChannelCommand {
    package static let kind = CommandKind.markChannelUnread
    package static var result: ResultCase<ReadState> { .read }
    package static var introducedIn: FeatureVersion { .fourth }
    package static var mentionsMax: Int { ShardMachine.unreadMentionsMax }

    package let channel: ChannelID
    package let seq: UInt64
    /// Other people's messages from `seq` on that name the actor. The machine forgets a mention when it is read.
    package let mentions: [UInt64]
    package let actor: Principal

    package init(_ channel: ChannelID, from seq: UInt64, mentions: [UInt64], by actor: Principal) {
        self.channel = channel
        self.seq = seq
        self.mentions = mentions
        self.actor = actor
    }

    package var isWellFormed: Bool { self.seq > 0 && self.mentions.count <= Self.mentionsMax }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.channel)
        writer.writeVariable(self.seq)
        writer.writeCount(self.mentions.count)
        for mention in self.mentions { writer.writeVariable(mention) }
        writer.write(self.actor)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.channel = try reader.read()
        self.seq = try reader.readVariable()
        var mentions: [UInt64] = []
        for _ in 0..<(try reader.readCount(bytesEach: 1, max: Self.mentionsMax)) {
            mentions.append(try reader.readVariable())
        }
        self.mentions = mentions
        self.actor = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) -> ReadState {
        try machine.markUnread(self.channel, from: self.seq, mentions: self.mentions, self.actor, &effects)
    }
}
