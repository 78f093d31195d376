import ChatModel
import ClusterModel

/// What a shard's files need of its chunks, in the order of the files' ids. Asked by nodes only.
///
/// A page may be shorter than `limit`; the last one is empty.
package struct ListKeptChunks: Query {
    package static let kind = QueryKind.keptChunks
    package static var result: AnswerCase<[KeptFile]> { .keptFiles }

    package let shard: ShardID
    package let after: FileID?
    package let limit: UInt32
    package var shardKey: ShardKey { .shard(self.shard) }

    package init(_ shard: ShardID, after: FileID? = nil, limit: UInt32) {
        self.shard = shard
        self.after = after
        self.limit = limit
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.shard)
        writer.write(self.after)
        writer.write(self.limit)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.shard = try reader.read()
        self.after = try reader.readOptional()
        self.limit = try reader.read()
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<Answer> {
        .needsHistory(
            .items(ItemPage(piecesAfter: self.after), as: .keptFiles(limit: ShardMachine.page(self.limit))))
    }
}
