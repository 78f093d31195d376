import ChatService
import ClusterModel
import Logging
import NIOCore

/// Compares this node's clock with its peers'. On the replication loop only.
///
/// A round asks two peers in turn, so its cost does not grow with the cluster. It asks all of them only in doubt.
final class ClockWatch: @unchecked Sendable {
    private static let ticksBetweenRounds: UInt64 = 200
    private static let ticksBetweenRoundsInDoubt: UInt64 = 40

    private var last: ClockComparison?
    private var isInDoubt: Bool = true
    private var isMeasuring: Bool = false
    private var turn: Int = 0

    /// How far this node's clock is ahead of the cluster's, in milliseconds.
    var offset: Int64 { self.last?.ownOffset ?? 0 }
    /// Why this node is not ready; nil unless its clock is wrong.
    var fault: String? {
        self.last?.isOwnClockWrong == true ? "this node's clock is \(ClockComparison.describe(self.offset))" : nil
    }

    func tick(_ router: ShardRouter) {
        let interval: UInt64 = self.isInDoubt ? Self.ticksBetweenRoundsInDoubt : Self.ticksBetweenRounds
        guard router.isDue(every: interval), !self.isMeasuring, router.links.carriesStatus else { return }
        let peers: [NodeID] = router.currentPeers
        let asksAll: Bool = self.isInDoubt || peers.count <= 2
        self.turn += 2
        let asked: [NodeID] = asksAll ? peers : [0, 1].map { peers[(self.turn + $0) % peers.count] }
        self.isMeasuring = true
        Task {
            let offsets: [Int64] = Array(await router.ask(asked, own: nil) { await router.clockOffset(of: $0) }.values)
            router.onLoop { self.measured(offsets, ofAll: asksAll, router) }
        }
    }

    private func measured(_ offsets: [Int64], ofAll: Bool, _ router: ShardRouter) {
        self.isMeasuring = false
        guard ofAll || offsets.allSatisfy({ $0.magnitude <= ClockComparison.toleranceMilliseconds }) else {
            self.isInDoubt = true
            return
        }
        let wasWrong: Bool = self.fault != nil
        let comparison = ClockComparison(peers: offsets, nodeCount: router.directory.registry.clockCount)
        self.last = comparison
        // A starting node has no peers yet.
        self.isInDoubt = comparison.isOwnClockWrong || (offsets.isEmpty && router.ticks < Self.ticksBetweenRounds)
        if let fault = self.fault, !wasWrong {
            router.logger.error("Clock is wrong: this node is not ready", metadata: ["reason": "\(fault)"])
        } else if wasWrong, self.fault == nil {
            router.logger.info("Clock is no longer known to be wrong")
        }
    }
}

extension NodeRegistry {
    /// The nodes whose clocks count towards a majority.
    var clockCount: Int { self.members.count { $0.state != .dead } }
}

extension ShardRouter {
    /// How far the node's clock is ahead of this node's, in milliseconds; nil if it does not respond.
    func clockOffset(of node: NodeID) async -> Int64? {
        let before: Int64 = self.now.milliseconds
        guard let theirs = await self.links.clock(of: node)?.milliseconds else { return nil }
        // The bound keeps differences between readings from overflowing.
        return min(max(theirs, 0), 1 << 60) - (before + self.now.milliseconds) / 2
    }
}
