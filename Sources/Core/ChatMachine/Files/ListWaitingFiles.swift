import ChatModel
import ClusterModel

/// Complete files that nobody has looked through, oldest first. Asked by nodes only.
package struct ListWaitingFiles: Query {
    package static let kind = QueryKind.waitingFiles
    package static var result: AnswerCase<[FileRecord]> { .files }

    package let shard: ShardID
    package let limit: UInt32
    package var shardKey: ShardKey { .shard(self.shard) }

    package init(_ shard: ShardID, limit: UInt32) {
        self.shard = shard
        self.limit = limit
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.shard)
        writer.write(self.limit)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.shard = try reader.read()
        self.limit = try reader.read()
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> Found<Answer> {
        .answer(machine.waitingFiles(self.limit))
    }
}
