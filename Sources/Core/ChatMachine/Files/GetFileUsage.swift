import ChatModel
import ClusterModel

/// The bytes of the files that a person, or everybody, has in one shard.
package struct GetFileUsage: Query {
    package static let kind = QueryKind.fileUsage
    package static var result: AnswerCase<UInt64> { .fileBytes }

    /// nil for everybody.
    package let user: UserID?
    package let shard: ShardID
    package var shardKey: ShardKey { .shard(self.shard) }

    package init(of user: UserID?, _ shard: ShardID) {
        self.user = user
        self.shard = shard
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.user)
        writer.write(self.shard)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.user = try reader.readOptional()
        self.shard = try reader.read()
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<Answer> {
        .answer(machine.fileBytes(of: self.user))
    }
}
