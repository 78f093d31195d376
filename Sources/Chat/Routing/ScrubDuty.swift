import ChatMachine
import ChatModel
import ClusterModel
import Logging
import Placement
import Replication
import Telemetry

/// Starts a shard's scrubs, collects the replicas' results and logs the verdict.
///
/// On the replication loop only, which makes `@unchecked Sendable` true.
final class ScrubDuty: LeaderDuty, @unchecked Sendable {
    /// Small shards are scrubbed together. A large one goes alone, because each holds a read transaction open.
    private static let bytesAtOnceMax: UInt64 = 64 << 20
    /// The wait before a shard's first scrub, and before a differing hash repeats a scrub that ended in a conflict.
    private static let graceMilliseconds: Int64 = 3_600_000
    /// A replica that is wrong again after each repair has a failing disk or a nondeterministic rule.
    private static let repairsMax: UInt8 = 3

    let ticksBetweenLooks: UInt64 = 10
    private var proposing: Set<ShardID> = []
    /// The file sizes of the shards whose replicas are reading.
    private var reading: [ShardID: UInt64] = [:]

    func look(at shard: ShardID, for router: ShardRouter) {
        guard !self.proposing.contains(shard), router.mayPropose(Scrub(.begin, of: shard)),
            let state = router.host.inspect(ledShard: shard, { $0.scrub }),
            state.isPending || self.isDue(shard, state, router), let tally = router.host.pollScrub(of: shard)
        else { return }
        if !tally.isReading { self.reading[shard] = nil }
        var step: Scrub.Step? = state.running == nil ? .begin : tally.verdict
        // A voter that stays down must not keep the others from being read again.
        if step == nil, !tally.isReading, let running = state.running,
            state.isRequested || Self.hasPassed(router.settings.scrubMilliseconds, since: running.since, router)
        {
            step = .begin
        }
        if case .repair? = step, state.repairs >= Self.repairsMax { step = .conflict }
        guard let step else { return }
        if step == .begin {
            guard tally.mayBegin, self.reading.values.reduce(0, +) < Self.bytesAtOnceMax else { return }
            self.reading[shard] = router.host.fileBytes(of: shard)
        }
        self.proposing.insert(shard)
        router.propose(Scrub(step, of: shard), asLeaderOf: shard) { outcome in
            self.proposing.remove(shard)
            guard case .applied = outcome, step == .conflict else { return }
            router.host.countScrubConflict()
            router.logger.critical(
                "Scrub cannot make a shard's replicas agree", metadata: ["shard": "\(shard)"])
        }
    }

    func leave(_ shard: ShardID) { self.reading[shard] = nil }

    private func isDue(_ shard: ShardID, _ state: ScrubState, _ router: ShardRouter) -> Bool {
        if router.host.isScrubDue(of: shard) || router.host.doubtsConflict(of: shard) { return true }
        let interval: Int64 = router.settings.scrubMilliseconds
        guard let last = state.last else {
            return router.host.wantsScrub(of: shard) || Self.uptime(router) >= min(interval, Self.graceMilliseconds)
        }
        if router.host.wantsScrub(of: shard),
            last.result != .conflict || Self.hasPassed(Self.graceMilliseconds, since: last.at, router)
        {
            return true
        }
        return Self.hasPassed(interval, since: last.at, router)
    }

    /// A time far in the future came from a wrong clock, and must not put off the next scrub.
    private static func hasPassed(_ milliseconds: Int64, since time: Timestamp, _ router: ShardRouter) -> Bool {
        abs(router.now.milliseconds - time.milliseconds) >= milliseconds
    }

    private static func uptime(_ router: ShardRouter) -> Int64 { Int64(router.ticks) * 50 }

    func metrics(for router: ShardRouter) -> [Metrics.Reading] {
        let states: [ScrubState] = router.shards.compactMap { router.host.inspect(ledShard: $0) { $0.scrub } }
        let ages: [Int64] = states.map { state in
            state.last.map { abs(router.now.milliseconds - $0.at.milliseconds) } ?? Self.uptime(router)
        }
        let overdue: Int = ages.count { $0 > 2 * router.settings.scrubMilliseconds }
        return [
            Metrics.Reading(
                "roost_scrub_conflicts", "Shards led by this node whose last scrub could not make the replicas agree.",
                Double(states.count { $0.last?.result == .conflict })),
            Metrics.Reading(
                "roost_scrubs_overdue", "Shards led by this node that have not finished a scrub for two intervals.",
                Double(router.activeVersion >= .fifth ? overdue : 0)),
        ]
    }
}
