import ChatModel
import ClusterModel

/// Messages only, oldest first.
package struct GetHistory: ChannelQuery {
    package static let kind = QueryKind.history
    package static var result: AnswerCase<(messages: [MessageView], head: UInt64)> { .messages }

    package let channel: ChannelID
    package let viewer: Principal
    package let position: HistoryPosition
    package let limit: UInt32

    package init(_ channel: ChannelID, viewer: Principal, _ position: HistoryPosition, limit: UInt32) {
        self.channel = channel
        self.viewer = viewer
        self.position = position
        self.limit = limit
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.channel)
        writer.write(self.viewer)
        writer.write(self.position)
        writer.write(self.limit)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.channel = try reader.read()
        self.viewer = try reader.read()
        self.position = try reader.read()
        self.limit = try reader.read()
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<Answer> {
        guard let entry = machine.channels[self.channel], entry.isVisible(to: self.viewer) else { throw .notFound }
        return .needsHistory(
            entry.index.request(
                of: self.channel, self.position, limit: ShardMachine.page(self.limit), head: entry.record.seq))
    }
}
