import ChatModel
import ClusterModel

/// The root and its replies after `after`, oldest first.
package struct GetThread: MessageQuery {
    package static let kind = QueryKind.thread
    package static var result: AnswerCase<(root: MessageView, replies: [MessageView], state: ThreadState)> { .thread }

    package let message: MessageID
    package let viewer: Principal
    package let after: UInt64
    package let limit: UInt32

    package init(_ message: MessageID, viewer: Principal, after: UInt64, limit: UInt32) {
        self.message = message
        self.viewer = viewer
        self.after = after
        self.limit = limit
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.message)
        writer.write(self.viewer)
        writer.writeVariable(self.after)
        writer.write(self.limit)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.message = try reader.read()
        self.viewer = try reader.read()
        self.after = try reader.readVariable()
        self.limit = try reader.read()
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<Answer> {
        try machine.threadAnswer(self.message, self.viewer, self.after, self.limit)
    }
}
