import ChatModel
import ClusterModel

/// What the receiver of an outgoing webhook has answered to an event, as a message. The log recognises a repetition by
/// webhook and event.
package struct PostHookAnswer: ChannelCommand {
    package static let kind = CommandKind.postHookAnswer
    package static var result: ResultCase<DurableEvent> { .message }
    package static var introducedIn: FeatureVersion { .third }

    package let hook: HookID
    package let event: MessageID
    package let content: MessageContent
    package var channel: ChannelID { self.event.channel }

    package init(_ content: MessageContent, of hook: HookID, to event: MessageID) {
        self.hook = hook
        self.event = event
        self.content = content
    }

    package var isWellFormed: Bool {
        self.content.isWellFormed && (self.content.thread.map { $0.channel == self.channel } ?? true)
            && self.content.root == nil && self.content.files.isEmpty
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.hook)
        writer.write(self.event)
        writer.write(self.content)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.hook = try reader.read()
        self.event = try reader.read()
        self.content = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) -> DurableEvent {
        try machine.post(self.content, ofHook: self.hook, answering: self.event, &effects)
    }
}
