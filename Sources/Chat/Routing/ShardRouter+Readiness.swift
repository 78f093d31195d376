// What `/ready` says. A load balancer must never lose a node over a shard that no other node can serve either.

import ChatMachine
import ChatService
import ClusterModel
import NIOCore
import Replication
import Synchronization

/// A node that starts waits for all its shards, so that a rolling restart does not outrun it.
enum StartPhase {
    case joining
    case awaitingShards(until: NIODeadline)
    case over
}

extension ShardRouter {
    private static let startWait = TimeAmount.seconds(10)

    package var readiness: Readiness { self.health.withLock { $0 } }

    /// On the loop.
    func renewReadiness() {
        var reasons: [String] = []
        let directory = self.directory
        switch directory.registry[self.nodeID]?.state {
        case .active?: break
        case let state?: reasons.append("this node is \(state.name)")
        case nil: reasons.append("this node has not joined the cluster")
        }
        if directory.secrets == nil { reasons.append("the directory shard is not initialized") }
        if case .joining = self.start, reasons.isEmpty {
            self.start = .awaitingShards(until: self.loop.now + Self.startWait)
        }
        let isStarting = if case .awaitingShards = self.start { true } else { false }
        self.reach.renew(directory.registry, isStarting: isStarting)
        if case .awaitingShards(let end) = self.start, self.reach.reachesAll || self.loop.now >= end {
            self.start = .over
        }
        reasons += self.reasonsOfReach()
        if directory.secrets != nil, let fault = self.directoryWatch.fault { reasons.append(fault) }
        if let fault = self.clocks.fault { reasons.append(fault) }
        if self.isDraining { reasons.append("this node is draining") }
        let readiness = Readiness(isReady: reasons.isEmpty, reasons: reasons, condition: self.condition())
        self.health.withLock { $0 = readiness }
    }

    private func reasonsOfReach() -> [String] {
        func leaderless(_ count: Int) -> [String] {
            let total: Int = self.shards.count
            return [
                count == 1
                    ? "1 of \(total) shards has no known leader" : "\(count) of \(total) shards have no known leader"
            ]
        }
        guard case .over = self.start else { return self.reach.reachesAll ? [] : leaderless(self.reach.unreachedCount) }
        let reached = self.shards.count - self.reach.unavailableCount
        let isEnough = 2 * reached > self.shards.count || (reached > 0 && self.reach.reachesHalfOfNodes)
        return (isEnough ? [] : leaderless(self.reach.unavailableCount))
            + (self.reach.missesDirectory ? ["this node cannot reach the directory's leader, but other nodes can"] : [])
    }

    private func condition() -> NodeCondition {
        let found = self.host.condition
        var condition = NodeCondition()
        condition.disk =
            switch found.disk {
            case .sound: .ok
            case .stalled: .slow
            case .full: .full
            }
        condition.snapshotsSending = found.snapshotsSending
        condition.snapshotsReceiving = found.snapshotsReceiving
        condition.shardsRefused = found.shardsRefused
        condition.shardsDamaged = found.shardsDamaged
        condition.shardsBehind = found.shardsBehind
        condition.shardsSlow = found.shardsSlow
        condition.shardsUnavailable = self.reach.unavailableCount
        condition.stoppedShards = self.reach.stopped
        return condition
    }
}
