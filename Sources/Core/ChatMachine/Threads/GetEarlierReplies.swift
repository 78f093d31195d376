import ChatModel
import ClusterModel

/// The root and its last replies before `before`, oldest first. Since data version 4.
package struct GetEarlierReplies: MessageQuery {
    package static let kind = QueryKind.earlierReplies
    package static var result: AnswerCase<(root: MessageView, replies: [MessageView], state: ThreadState)> { .thread }

    package let message: MessageID
    package let viewer: Principal
    package let before: UInt64
    package let limit: UInt32

    package init(_ message: MessageID, viewer: Principal, before: UInt64, limit: UInt32) {
        self.message = message
        self.viewer = viewer
        self.before = before
        self.limit = limit
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.message)
        writer.write(self.viewer)
        writer.writeVariable(self.before)
        writer.write(self.limit)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.message = try reader.read()
        self.viewer = try reader.read()
        self.before = try reader.readVariable()
        self.limit = try reader.read()
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<Answer> {
        try machine.threadAnswer(self.message, self.viewer, before: self.before, self.limit)
    }
}
