import ChatModel
import ClusterModel

package struct GetMessage: MessageQuery {
    package static let kind = QueryKind.message
    package static var result: AnswerCase<MessageView?> { .message }

    package let message: MessageID
    package let viewer: Principal

    package init(_ message: MessageID, viewer: Principal) {
        self.message = message
        self.viewer = viewer
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.message)
        writer.write(self.viewer)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.message = try reader.read()
        self.viewer = try reader.read()
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<MessageView?> {
        guard let entry = machine.channels[self.channel], entry.isVisible(to: self.viewer),
            self.message.seq > entry.index.floor, self.message.seq <= entry.record.seq
        else { throw .notFound }
        return .needsHistory(.message(self.channel, seq: self.message.seq, head: entry.record.seq))
    }
}
