import ChatModel
import ClusterModel

/// A message of an incoming webhook. Whoever has the secret may post: the log knows its hash.
package struct PostByHook: ChannelCommand, KeyedCommand {
    package static let kind = CommandKind.postByHook
    package static var result: ResultCase<DurableEvent> { .message }
    package static var introducedIn: FeatureVersion { .second }

    package let channel: ChannelID
    package let secret: Digest
    package let content: MessageContent
    /// Of the delivery, so that its repeats post nothing.
    package var key: IdempotencyKey?

    package init(_ channel: ChannelID, _ content: MessageContent, secret: Digest, _ key: IdempotencyKey? = nil) {
        self.channel = channel
        self.secret = secret
        self.content = content
        self.key = key
    }

    /// No account has this id. It keeps the idempotency keys of one webhook apart from all others.
    package static func sender(_ secret: Digest) -> UserID { UserID(high: secret.first, low: secret.second) }
    package var actor: Principal {
        Principal(user: Self.sender(self.secret), role: .guest, session: SessionID(high: 0, low: 0))
    }

    package var isWellFormed: Bool {
        self.content.isWellFormed && (self.content.thread.map { $0.channel == self.channel } ?? true)
            && self.content.root == nil && self.actor.mayUse(self.key)
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.channel)
        writer.write(self.secret)
        writer.write(self.content)
        writer.write(self.key)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.channel = try reader.read()
        self.secret = try reader.read()
        self.content = try reader.read()
        self.key = try reader.readOptional()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) -> DurableEvent {
        try machine.post(self.content, byHook: self.secret, to: self.channel, self.key, &effects)
    }
}
