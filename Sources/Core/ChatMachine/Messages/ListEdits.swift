import ChatModel
import ClusterModel

/// The texts that a message had, oldest first.
package struct ListEdits: MessageQuery {
    package static let kind = QueryKind.edits
    package static var result: AnswerCase<[MessageEdit]> { .edits }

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

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<[MessageEdit]> {
        try machine.editsAnswer(self.message, self.viewer)
    }
}
