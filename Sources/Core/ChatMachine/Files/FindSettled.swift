import ChatModel
import ClusterModel

/// Which of these messages (all of one shard) the viewer need not be told of any more: deleted, read or out of sight.
package struct FindSettled: Query {
    package static let kind = QueryKind.settled
    package static var result: AnswerCase<[MessageID]> { .messageIDs }

    package let messages: [MessageID]
    package let viewer: Principal

    package init(_ messages: [MessageID], viewer: Principal) {
        self.messages = messages
        self.viewer = viewer
    }

    /// All of one shard, by contract; an empty list has no place and is answered by the caller.
    package var shardKey: ShardKey { self.messages.first.map { .channel($0.channel) } ?? .directory }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.messages)
        writer.write(self.viewer)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.messages = try reader.readArray(bytesEach: 17)
        self.viewer = try reader.read()
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<[MessageID]> {
        .answer(self.messages.filter { machine.isSettled($0, for: self.viewer) })
    }
}
