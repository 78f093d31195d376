import ChatMachine
import ChatModel
import ChatService
import ClusterModel
import NIOCore
import Placement
import Replication
import Routing

/// Posts the events of a shard's channels to outgoing webhooks.
///
/// The shard's log knows where each webhook stands in each channel, so the next leader goes on from there and repeats at
/// most what was posted since the last report. Within a channel first attempts go out one after the other; a webhook has a
/// bounded number of posts open, so that a slow receiver delays only its own events.
///
/// This file chooses what begins. All of the duty runs on the replication loop; only `HookPoster` leaves it.
package final class HookDuty: LeaderDuty, @unchecked Sendable {
    let poster: HookPoster
    var works: [ShardID: HookWork] = [:]
    var failing = FailingReceivers()
    var attempts = HookAttemptCounts()
    var reportCount: UInt64 = 0
    private var open: [HookID: Int] = [:]
    private var woken: Set<ShardID> = []
    /// Counts leaderships.
    private var lives: UInt64 = 0

    /// Posts that one node has open for one webhook.
    private static let openMax = 16
    /// Of these, new events leave some to those that are tried again, which are looked for less often.
    private static let openForRepeats = 4

    package let ticksBetweenLooks: UInt64 = 5

    package init(posts: any OutgoingPosts, readAnswer: @escaping HookAnswerReader) {
        self.poster = HookPoster(posts: posts, readAnswer: readAnswer)
    }

    package func look(at shard: ShardID, for router: Router) { self.serve(shard, router) }

    package func hasNews(of shard: ShardID, for router: Router) {
        guard self.woken.insert(shard).inserted else { return }
        // After the entries that are being applied.
        router.loop.execute {
            self.woken.remove(shard)
            for queue in self.queues(of: shard, router) { self.follow(queue, in: shard, router) }
        }
    }

    package func leave(_ shard: ShardID) { self.works[shard] = nil }

    /// Begins with all that waits and may. What is tried again may be a thousand events for each webhook, so that this is
    /// for looks and reports, not for each event.
    func serve(_ shard: ShardID, _ router: Router) {
        let now = router.now
        for queue in self.queues(of: shard, router) {
            guard queue.hook.pause == nil, self.mayOpen(queue.hook.id, router) else { continue }
            var due = queue.repeats.filter { $0.due <= now }
            if !self.failing.hasSucceeded(queue.hook.id) {
                // Probe with the event that has the most attempts left: a whole backlog would delay live webhooks.
                due = due.min { $0.delivery.attempts.count < $1.delivery.attempts.count }.map { [$0] } ?? []
            }
            for entry in due {
                guard self.mayOpen(queue.hook.id, router) else { break }
                if let errand = self.begin(.event(entry.delivery.event), of: queue.hook.id, in: shard, router) {
                    self.postAgain(entry.delivery, errand)
                }
            }
            self.follow(queue, in: shard, router)
        }
    }

    /// None while the log does not take what was posted: what it can not know would be posted again.
    private func queues(of shard: ShardID, _ router: Router) -> [HookQueue] {
        guard shard != .directory, self.works[shard]?.isFull != true else { return [] }
        return router.host.hookQueues(of: shard)
    }

    /// Begins with the channels that have new events for the webhook.
    private func follow(_ queue: HookQueue, in shard: ShardID, _ router: Router) {
        guard queue.hook.pause == nil, queue.repeats.count < HookQueue.repeatsMax else { return }
        let kept = queue.repeats.isEmpty ? 0 : Self.openForRepeats
        for lane in queue.lanes {
            guard self.mayOpen(queue.hook.id, keeping: kept, router) else { break }
            let place = HookWork.Place(hook: queue.hook.id, channel: lane.channel)
            let next = max(lane.next, self.works[shard]?.positions[place] ?? 0)
            guard next <= router.host.head(of: lane.channel, in: shard),
                let errand = self.begin(.channel(lane.channel), of: queue.hook.id, in: shard, router)
            else { continue }
            self.postEvents(after: next - 1, errand)
        }
    }

    private func mayOpen(_ hook: HookID, keeping kept: Int = 0, _ router: Router) -> Bool {
        let open = self.open[hook, default: 0]
        guard self.failing.contains(hook) else { return open < Self.openMax - kept }
        return open == 0 && !self.failing.isPaused(hook, at: router.loop.now)
    }

    /// - Returns: nil while an errand with this subject is under way. The caller calls `end` once for any other.
    private func begin(
        _ subject: HookWork.Subject, of hook: HookID, in shard: ShardID, _ router: Router
    ) -> HookErrand? {
        if self.works[shard] == nil {
            self.lives += 1
            self.works[shard] = HookWork(life: self.lives)
        }
        guard let life = self.works[shard]?.life,
            self.works[shard]?.busy.insert(HookWork.Errand(hook: hook, subject: subject)).inserted == true
        else { return nil }
        self.open[hook, default: 0] += 1
        return HookErrand(
            hook: hook, subject: subject, shard: shard, life: life, reportsBefore: self.reportCount, router: router)
    }

    /// - Parameter staysBusy: the subject must not begin again before the log has taken its report.
    func end(_ errand: HookErrand, staysBusy: Bool = false) {
        let open = self.open[errand.hook, default: 1]
        self.open[errand.hook] = open > 1 ? open - 1 : nil
        if !staysBusy, self.works[errand.shard]?.life == errand.life {
            self.works[errand.shard]?.busy.remove(HookWork.Errand(hook: errand.hook, subject: errand.subject))
        }
        // Other channels may have waited for this slot. Without progress they wait for the next look, or this would spin.
        if open >= Self.openMax - Self.openForRepeats, self.reportCount != errand.reportsBefore {
            self.hasNews(of: errand.shard, for: errand.router)
        }
    }
}
