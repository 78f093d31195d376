import ChatModel
import ClusterModel

package struct ListEmoji: DirectoryQuery {
    package static let kind = QueryKind.emoji
    package static var result: AnswerCase<[EmojiRecord]> { .emoji }

    package let after: String
    package let limit: UInt32

    package init(after: String, limit: UInt32) {
        self.after = after
        self.limit = limit
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.after)
        writer.write(self.limit)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.after = try reader.read(String.self, max: WireLimits.name)
        self.limit = try reader.read()
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<[EmojiRecord]> {
        try machine.emojiAnswer(self.after, self.limit)
    }
}
