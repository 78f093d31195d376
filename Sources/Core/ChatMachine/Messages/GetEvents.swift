import ChatModel
import ClusterModel

/// All durable events with seq > after, oldest first.
package struct GetEvents: ChannelQuery {
    package static let kind = QueryKind.events
    package static var result: AnswerCase<(events: [DurableEvent], head: UInt64)> { .events }

    package let channel: ChannelID
    package let viewer: Principal
    package let after: UInt64
    package let limit: UInt32

    package init(_ channel: ChannelID, viewer: Principal, after: UInt64, limit: UInt32) {
        self.channel = channel
        self.viewer = viewer
        self.after = after
        self.limit = limit
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.channel)
        writer.write(self.viewer)
        writer.writeVariable(self.after)
        writer.write(self.limit)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.channel = try reader.read()
        self.viewer = try reader.read()
        self.after = try reader.readVariable()
        self.limit = try reader.read()
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<Answer> {
        guard machine.channels[self.channel]?.isVisible(to: self.viewer) == true else { throw .notFound }
        return try machine.events(of: self.channel, after: self.after, limit: self.limit)
    }
}
