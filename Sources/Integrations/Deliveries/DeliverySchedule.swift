import ChatMachine
import ChatModel
import ClusterModel
import HeapModule
import Replication
import Routing

/// When a duty next has to work for each user. It lives in the leader's memory and is used only on the replication loop.
///
/// A new leader finds every user of the shard's `DeliveryBacklog` due once. After that a user is due only when the duty
/// asks for it, so neither idle nor waiting users cost anything at a look:
///
///     func hasDeliveries(_ kind: DeliveryKind, for user: UserID, in shard: ShardID, router: Router) {
///         if kind == .mail { self.schedule.wake(user, in: shard, at: router.now) }
///     }
///     func look(at shard: ShardID, for router: Router) {
///         for user in self.schedule.takeDue(in: shard, router, limit: 100) { … }
///     }
///     func leave(_ shard: ShardID) { self.schedule.leave(shard) }
///
/// A user that was taken is forgotten. Call `wake` for whatever is left to do.
package struct DeliverySchedule {
    private struct Alarm: Comparable {
        let due: Timestamp
        let user: UserID

        static func < (left: Alarm, right: Alarm) -> Bool { (left.due, left.user) < (right.due, right.user) }
    }

    private struct Shard {
        /// The term in which the backlog was read.
        var term: Term?
        var due: [UserID: Timestamp] = [:]
        /// Also holds alarms that an earlier one has replaced; `due` decides.
        var alarms = Heap<Alarm>()

        mutating func wake(_ user: UserID, at time: Timestamp) {
            if let known = self.due[user], known <= time { return }
            self.due[user] = time
            self.alarms.insert(Alarm(due: time, user: user))
            if self.alarms.count > 2 * self.due.count + 64 {
                self.alarms = Heap(self.due.map { Alarm(due: $0.value, user: $0.key) })
            }
        }
    }

    private let kind: DeliveryKind
    private var shards: [ShardID: Shard] = [:]

    package init(_ kind: DeliveryKind) { self.kind = kind }

    /// Makes the user due at `time`, unless it is due earlier.
    package mutating func wake(_ user: UserID, in shard: ShardID, at time: Timestamp) {
        self.shards[shard, default: Shard()].wake(user, at: time)
    }

    /// Removes and returns the users that are due, the longest due first. Empty if another node leads the shard.
    package mutating func takeDue(in shard: ShardID, _ router: ShardRouter, limit: Int) -> [UserID] {
        guard let term = router.host.leaderTerm(of: shard) else { return [] }
        let now = router.now
        if self.shards[shard]?.term != term {
            self.shards[shard, default: Shard()].term = term
            let waiting = router.host.inspect(ledShard: shard) { [kind] in Array($0.backlog(of: kind).counts.keys) }
            for user in waiting ?? [] { self.wake(user, in: shard, at: now) }
        }
        var users: [UserID] = []
        while users.count < limit, let alarm = self.shards[shard]?.alarms.min, alarm.due <= now {
            _ = self.shards[shard]?.alarms.popMin()
            guard self.shards[shard]?.due[alarm.user] == alarm.due else { continue }
            self.shards[shard]?.due[alarm.user] = nil
            users.append(alarm.user)
        }
        return users
    }

    package mutating func leave(_ shard: ShardID) { self.shards[shard] = nil }
}
