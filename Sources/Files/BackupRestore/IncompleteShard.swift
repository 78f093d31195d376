import ChatMachine
import ChatModel
import ClusterModel
import Projections

/// Why a restore lacks a shard's state at the point, and what it has instead.
struct ShardGap: Sendable {
    /// Of the earlier state; nil if the shard is left out.
    let stateTime: Timestamp?
    let reason: String
}

/// A shard that was restored from an earlier state or left out, for the operator to review.
package struct IncompleteShard: Sendable {
    package let shard: ShardID
    /// Of the earlier state; nil if the shard is left out.
    package let stateTime: Timestamp?
    package let reason: String
    package let loss: ShardLoss
    /// The audited actions since the earlier state that concern the shard. It may lack them.
    package let actions: [AuditEntry]

    /// The state is dated by the writer's clock, and an action by its leader's.
    private static let clockToleranceMilliseconds: Int64 = 60_000

    /// - Parameter directory: at the point, and not refounded yet.
    init(
        _ shard: ShardID, _ gap: ShardGap, among incomplete: IncompleteShards, directory: ShardMachine,
        _ projection: ShardProjection, in source: PointSource
    ) throws {
        var actions: [AuditEntry] = []
        if let since = gap.stateTime?.advanced(byMilliseconds: -Self.clockToleranceMilliseconds) {
            actions = try projection.auditEntries(after: 0) {
                $0.note.at >= since && $0.note.concerns(shard, of: source.map)
            }
        }
        self.shard = shard
        self.stateTime = gap.stateTime
        self.reason = gap.reason
        self.loss = directory.loss(of: shard, incomplete)
        self.actions = actions
    }
}
