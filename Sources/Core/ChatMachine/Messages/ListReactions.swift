import ChatModel
import ClusterModel

/// All of them, with all users.
package struct ListReactions: MessageQuery {
    package static let kind = QueryKind.reactions
    package static var result: AnswerCase<[ReactionGroup]> { .reactions }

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

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<[ReactionGroup]> {
        try machine.reactionsAnswer(self.message, self.viewer)
    }
}
