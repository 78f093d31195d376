import ChatModel
import ClusterModel

/// As `GetHistory`, also from a moment on and without replies.
package struct GetHistoryPage: ChannelQuery {
    package static let kind = QueryKind.historyPage
    package static var result: AnswerCase<(messages: [MessageView], head: UInt64)> { .messages }

    package let channel: ChannelID
    package let viewer: Principal
    package let position: HistoryPosition
    /// Round the first event at or after this time, whatever `position` is.
    package let time: Timestamp?
    package let hidesReplies: Bool
    package let limit: UInt32

    package init(
        _ channel: ChannelID, viewer: Principal, _ position: HistoryPosition, at time: Timestamp? = nil,
        hidesReplies: Bool, limit: UInt32
    ) {
        self.channel = channel
        self.viewer = viewer
        self.position = position
        self.time = time
        self.hidesReplies = hidesReplies
        self.limit = limit
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.channel)
        writer.write(self.viewer)
        writer.write(self.position)
        writer.write(self.time)
        writer.write(self.hidesReplies)
        writer.write(self.limit)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.channel = try reader.read()
        self.viewer = try reader.read()
        self.position = try reader.read()
        self.time = try reader.readOptional()
        self.hidesReplies = try reader.read()
        self.limit = try reader.read()
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<Answer> {
        guard let entry = machine.channels[self.channel], entry.isVisible(to: self.viewer) else { throw .notFound }
        let position = self.time.map { .around(entry.index.firstSeq(since: $0)) } ?? self.position
        let limit = ShardMachine.page(self.limit)
        guard self.hidesReplies else {
            return .needsHistory(entry.index.request(of: self.channel, position, limit: limit, head: entry.record.seq))
        }
        let seqs = entry.index.mainLog(position, limit: limit)
        return .needsHistory(.views(self.channel, seqs: seqs, head: entry.record.seq))
    }
}
