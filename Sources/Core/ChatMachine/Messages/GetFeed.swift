import ChatModel
import ClusterModel

/// As `events`, for a node's own feed: it delivers to members only.
package struct GetFeed: ChannelQuery {
    package static let kind = QueryKind.feed
    package static var result: AnswerCase<(events: [DurableEvent], head: UInt64)> { .events }

    package let channel: ChannelID
    package let after: UInt64
    package let limit: UInt32

    package init(_ channel: ChannelID, after: UInt64, limit: UInt32) {
        self.channel = channel
        self.after = after
        self.limit = limit
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.channel)
        writer.writeVariable(self.after)
        writer.write(self.limit)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.channel = try reader.read()
        self.after = try reader.readVariable()
        self.limit = try reader.read()
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<Answer> {
        try machine.events(of: self.channel, after: self.after, limit: self.limit)
    }
}
