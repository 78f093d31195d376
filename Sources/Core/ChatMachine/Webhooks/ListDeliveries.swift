import ChatModel
import ClusterModel

/// What one shard has posted to a webhook, newest first.
package struct ListDeliveries: Query {
    package static let kind = QueryKind.deliveries
    package static var result: AnswerCase<[HookDelivery]> { .deliveries }

    package let shard: ShardID
    package let hook: HookID
    /// Of the first attempt.
    package let before: Timestamp?
    package let since: Timestamp?
    /// nil for all.
    package let state: HookDelivery.State?
    package let limit: UInt32
    package let viewer: Principal
    package var shardKey: ShardKey { .shard(self.shard) }

    package init(
        _ shard: ShardID, _ hook: HookID, before: Timestamp?, since: Timestamp?, _ state: HookDelivery.State?,
        limit: UInt32, viewer: Principal
    ) {
        self.shard = shard
        self.hook = hook
        self.before = before
        self.since = since
        self.state = state
        self.limit = limit
        self.viewer = viewer
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.shard)
        writer.write(self.hook)
        writer.write(self.before)
        writer.write(self.since)
        writer.write(self.state)
        writer.write(self.limit)
        writer.write(self.viewer)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.shard = try reader.read()
        self.hook = try reader.read()
        self.before = try reader.readOptional()
        self.since = try reader.readOptional()
        self.state = try reader.readOptional()
        self.limit = try reader.read()
        self.viewer = try reader.read()
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<Answer> {
        try machine.deliveriesAnswer(
            self.hook, before: self.before, since: self.since, self.state, self.limit, self.viewer)
    }
}
