import ClusterModel
import NIOCore

/// Lets the shards that a node leads delete old history one at a time, in turns.
///
/// One small command deletes thousands of rows. Without turns, a new retention period on an old workspace would keep the
/// one SQLite writer busy for minutes, and reads wait for that thread.
struct RetentionTurns {
    /// A shard whose command or rows are stuck must not stop the others.
    private static let turnMax: TimeAmount = .seconds(10)

    private var waiting: [ShardID] = []
    private var current: (shard: ShardID, since: NIODeadline)?

    mutating func add(_ shard: ShardID) {
        if !self.waiting.contains(shard) { self.waiting.append(shard) }
    }

    /// - Returns: the shard whose turn begins now, if any.
    mutating func begin(at now: NIODeadline) -> ShardID? {
        guard !self.waiting.isEmpty, self.current.map({ now - $0.since >= Self.turnMax }) ?? true else { return nil }
        self.current = (self.waiting.removeFirst(), now)
        return self.current?.shard
    }

    mutating func end(_ shard: ShardID) {
        if self.current?.shard == shard { self.current = nil }
    }
}
