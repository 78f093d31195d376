import ChatModel
import ClusterModel

/// An app's response in a direct or group conversation, which its bot cannot join. A member has asked for it.
package struct PostForMember: ChannelCommand, KeyedCommand {
    package static let kind = CommandKind.postForMember
    package static var result: ResultCase<DurableEvent> { .message }
    package static var introducedIn: FeatureVersion { .fifth }

    package let channel: ChannelID
    package let content: MessageContent
    package let member: UserID
    /// The bot.
    package let actor: Principal
    package var key: IdempotencyKey?

    package init(_ post: PostMessage, for member: UserID) {
        self.channel = post.channel
        self.content = post.content
        self.member = member
        self.actor = post.actor
        self.key = post.key
    }

    package var isWellFormed: Bool {
        PostMessage(self.channel, self.content, by: self.actor, self.key).isWellFormed && self.content.files.isEmpty
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.channel)
        writer.write(self.content)
        writer.write(self.member)
        writer.write(self.actor)
        writer.write(self.key)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.channel = try reader.read()
        self.content = try reader.read()
        self.member = try reader.read()
        self.actor = try reader.read()
        self.key = try reader.readOptional()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) -> DurableEvent {
        try machine.postForMember(self, &effects)
    }
}
