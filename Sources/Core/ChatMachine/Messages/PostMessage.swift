import ChatModel
import ClusterModel

/// The hot one. Plain posts seldom come by here: see `LoggedPost` and `ReceivedPost`.
package struct PostMessage: ChannelCommand, KeyedCommand {
    package static let kind = CommandKind.postMessage
    package static var result: ResultCase<DurableEvent> { .message }
    package var kind: CommandKind { self.content.isPlain ? .postMessage : .postRichMessage }

    package let channel: ChannelID
    package let content: MessageContent
    package let actor: Principal
    package var key: IdempotencyKey?

    package init(_ channel: ChannelID, _ content: MessageContent, by actor: Principal, _ key: IdempotencyKey? = nil) {
        self.channel = channel
        self.content = content
        self.actor = actor
        self.key = key
    }

    package var post: PostMessage? { self }

    package var isWellFormed: Bool {
        // Apply alone says what the root is.
        self.content.isWellFormed && (self.content.thread.map { $0.channel == self.channel } ?? true)
            && self.content.root == nil && self.actor.mayUse(self.key)
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.channel)
        if self.content.isPlain { self.content.encodePlain(into: &writer) } else { writer.write(self.content) }
        writer.write(self.actor)
        writer.write(self.key)
    }
    package init(from reader: inout ByteReader) throws(WireError) { try self.init(from: &reader, as: .postMessage) }
    package init(from reader: inout ByteReader, as kind: CommandKind) throws(WireError) {
        self.channel = try reader.read()
        self.content =
            kind == .postRichMessage
            ? try MessageContent(richFrom: &reader) : try MessageContent(plainFrom: &reader)
        self.actor = try reader.read()
        self.key = try reader.readOptional()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) -> DurableEvent {
        try machine.post(self.content, to: self.channel, self.actor, self.key, &effects)
    }
}
