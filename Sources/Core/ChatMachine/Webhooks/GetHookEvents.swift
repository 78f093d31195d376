import ChatModel
import ClusterModel

/// A channel's events for one of its webhooks. Asked by nodes only: whoever shows them to a person checks that it manages
/// the webhook.
package struct GetHookEvents: ChannelQuery {
    package static let kind = QueryKind.hookEvents
    package static var result: AnswerCase<(events: [DurableEvent], head: UInt64)> { .events }

    package let hook: HookID
    package let channel: ChannelID
    package let after: UInt64
    package let limit: UInt32

    package init(_ hook: HookID, _ channel: ChannelID, after: UInt64, limit: UInt32) {
        self.hook = hook
        self.channel = channel
        self.after = after
        self.limit = limit
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.hook)
        writer.write(self.channel)
        writer.writeVariable(self.after)
        writer.write(self.limit)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.hook = try reader.read()
        self.channel = try reader.read()
        self.after = try reader.readVariable()
        self.limit = try reader.read()
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<Answer> {
        try machine.hookEventsAnswer(self.hook, self.channel, after: self.after, self.limit)
    }
}
