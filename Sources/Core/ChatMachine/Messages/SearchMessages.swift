import ChatModel
import ClusterModel

package struct SearchMessages: Query {
    package static let kind = QueryKind.search
    package static var result: AnswerCase<(hits: [SearchHit], isComplete: Bool)> { .hits }

    package let shard: ShardID
    package let request: SearchRequest
    package let viewer: Principal

    package init(_ shard: ShardID, _ request: SearchRequest, viewer: Principal) {
        self.shard = shard
        self.request = request
        self.viewer = viewer
    }

    package var shardKey: ShardKey { .shard(self.shard) }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.shard)
        writer.write(self.request)
        writer.write(self.viewer)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.shard = try reader.read()
        self.request = try reader.read()
        self.viewer = try reader.read()
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<Answer> {
        try machine.searchAnswer(self.shard, self.request, self.viewer)
    }
}
