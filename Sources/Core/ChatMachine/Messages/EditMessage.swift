import ChatModel
import ClusterModel

/// The author changes the text; the snapshot must be what the message is.
package struct EditMessage: MessageCommand, KeyedCommand {
    package static let kind = CommandKind.editMessage
    package static var result: ResultCase<MessageView> { .view }

    package let message: MessageID
    package let text: String
    package let mentions: [Mention]
    package let broadcast: Broadcast?
    package let snapshot: MessageSnapshot
    package let actor: Principal
    package var key: IdempotencyKey?

    package init(
        _ message: MessageID, text: String, mentions: [Mention], broadcast: Broadcast?, _ snapshot: MessageSnapshot,
        by actor: Principal, _ key: IdempotencyKey? = nil
    ) {
        self.message = message
        self.text = text
        self.mentions = mentions
        self.broadcast = broadcast
        self.snapshot = snapshot
        self.actor = actor
        self.key = key
    }

    package var isWellFormed: Bool {
        self.text.fits((self.snapshot.content.files.isEmpty ? 1 : 0)...MessageContent.textBytesMax)
            && Mention.areWellFormed(self.mentions)
            && self.broadcast.isWellFormed && self.snapshot.isWellFormed && self.actor.mayUse(self.key)
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.message)
        writer.write(self.text)
        writer.write(self.mentions)
        writer.write(self.broadcast)
        writer.write(self.snapshot)
        writer.write(self.actor)
        writer.write(self.key)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.message = try reader.read()
        self.text = try reader.read(String.self, max: WireLimits.text)
        self.mentions = try reader.readArray(bytesEach: 17)
        self.broadcast = try reader.readOptional()
        self.snapshot = try reader.read()
        self.actor = try reader.read()
        self.key = try reader.readOptional()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) -> MessageView {
        try machine.editMessage(
            self.message, self.text, self.mentions, self.broadcast, self.snapshot, self.actor, self.key, &effects)
    }
}
