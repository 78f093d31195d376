import ChatMachine
import ChatModel
import ChatService
import ClusterActors
import ClusterModel
import Logging
import NIOCore
import Placement
import Replication

/// Posts the events of a shard's channels to outgoing webhooks.
///
/// The shard's log knows where each webhook stands in each channel, so the next leader goes on from there and repeats at
/// most what was posted since the last report. Within a channel first attempts go out one after the other; a webhook has a
/// bounded number of posts open, so that a slow receiver delays only its own events.
final class HookDuty: LeaderDuty, @unchecked Sendable {
    private let poster: HookPoster
    /// Tasks run on the replication loop, which they ask three times for each post. They wait there without blocking it.
    private let executor: LoopExecutor
    /// On the loop, as all that is not a constant.
    private var works: [ShardID: HookWork] = [:]
    private var open: [HookID: Int] = [:]
    private var failing = FailingReceivers()
    private var woken: Set<ShardID> = []
    /// Counts leaderships, and reports.
    private var lives: UInt64 = 0
    private var reported: UInt64 = 0

    /// Posts that one node has open for one webhook.
    private static let openMax = 16
    /// Of these, new events leave some to those that are tried again, which are looked for less often.
    private static let openForRepeats = 4
    /// Events that are read at once.
    private static let pageLength: UInt32 = 64
    /// A report is an entry of the log on three nodes, so it gathers many posts. A crash repeats those of this time.
    private static let reportPause = TimeAmount.milliseconds(250)
    private static let refusalPause = TimeAmount.seconds(1)

    let ticksBetweenLooks: UInt64 = 5

    init(poster: HookPoster, loop: any EventLoop) {
        self.poster = poster
        self.executor = LoopExecutor(loop)
    }

    func look(at shard: ShardID, for router: Router) { self.serve(shard, router) }

    func hasNews(of shard: ShardID, for router: Router) {
        guard self.woken.insert(shard).inserted else { return }
        // After the entries that are being applied.
        router.loop.execute {
            self.woken.remove(shard)
            for queue in self.queues(of: shard, router) { self.follow(queue, in: shard, router) }
        }
    }

    func leave(_ shard: ShardID) { self.works[shard] = nil }

    /// Begins with all that waits and may. What is tried again may be a thousand events for each webhook, so that this is
    /// for looks and reports, not for each event.
    private func serve(_ shard: ShardID, _ router: Router) {
        let now = router.settings.now()
        for queue in self.queues(of: shard, router) {
            guard queue.hook.pause == nil, self.mayOpen(queue.hook.id, router) else { continue }
            var due = queue.repeats.filter { $0.due <= now }
            if self.failing.contains(queue.hook.id) {
                // Whether the receiver is back is tried with what has the most attempts left.
                due = due.min { $0.delivery.attempts.count < $1.delivery.attempts.count }.map { [$0] } ?? []
            }
            for entry in due {
                guard self.mayOpen(queue.hook.id, router) else { break }
                self.begin(.event(entry.delivery.event), of: queue.hook.id, in: shard, router) { errand in
                    await self.repeatPost(entry.delivery, errand)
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
            guard next <= router.host.head(of: lane.channel, in: shard) else { continue }
            self.begin(.channel(lane.channel), of: queue.hook.id, in: shard, router) { errand in
                await self.follow(lane.channel, from: next, errand)
                return false
            }
        }
    }

    private func mayOpen(_ hook: HookID, keeping kept: Int = 0, _ router: Router) -> Bool {
        let open = self.open[hook, default: 0]
        guard self.failing.contains(hook) else { return open < Self.openMax - kept }
        return open == 0 && !self.failing.isPaused(hook, at: router.loop.now)
    }

    /// - Parameter body: returns true when the log will hear of it, and it must not begin again before.
    private func begin(
        _ subject: HookWork.Subject, of hook: HookID, in shard: ShardID, _ router: Router,
        _ body: @escaping @Sendable (HookErrand) async -> Bool
    ) {
        if self.works[shard] == nil {
            self.lives += 1
            self.works[shard] = HookWork(life: self.lives)
        }
        let task = HookWork.Errand(hook: hook, subject: subject)
        guard let life = self.works[shard]?.life, self.works[shard]?.busy.insert(task).inserted == true else { return }
        self.open[hook, default: 0] += 1
        let reported = self.reported
        let errand = HookErrand(hook: hook, shard: shard, life: life, router: router)
        Task(executorPreference: self.executor) {
            let staysBusy = await body(errand)
            router.loop.execute {
                self.open[hook, default: 1] -= 1
                if self.open[hook] == 0 { self.open[hook] = nil }
                if !staysBusy, self.works[shard]?.life == life { self.works[shard]?.busy.remove(task) }
                // What came of nothing is left to the next look.
                guard self.reported != reported else { return }
                let queue = self.queues(of: shard, router).first { $0.hook.id == hook }
                if let queue { self.follow(queue, in: shard, router) }
            }
        }
    }

    // MARK: In tasks

    /// Posts what a channel has for the webhook, in the order of its events, until there is no more.
    private func follow(_ channel: ChannelID, from next: UInt64, _ errand: HookErrand) async {
        var after = next - 1
        var hasMore = true
        while hasMore {
            guard let page = await errand.events(of: channel, after: after, limit: Self.pageLength),
                var hearing = await self.hearing(of: channel, errand)
            else { return }
            let floor = page.events.first.map { $0.seq - 1 } ?? page.head
            guard floor <= after else { return await self.skipTrimmed(channel, after + 1...floor, errand) }
            guard let last = page.events.last else { return }
            for event in page.events {
                guard !hearing.isFull else { return }
                after = event.seq
                var deliveries: [HookDelivery] = []
                if hearing.concerns(event) {
                    let hasExpired = HookSchedule.hasExpired(event, at: errand.now)
                    deliveries = [
                        hasExpired
                            ? HookPoster.unsent(event.messageID, event.body.kind, HookSchedule.expired, errand)
                            : await self.poster.post(event, hearing, attempts: 1, errand)
                    ]
                } else if event.seq != last.seq {
                    continue  // The next report says it as well.
                }
                let answer = await self.report(channel, through: event.seq, deliveries, errand)
                guard let next = answer?.hearing else { return }
                hearing = next
                hasMore = answer?.head ?? 0 > after
            }
        }
    }

    /// Retention does not wait for a receiver. The delivery log and the node's log say what it has lost by that.
    private func skipTrimmed(_ channel: ChannelID, _ seqs: ClosedRange<UInt64>, _ errand: HookErrand) async {
        errand.router.logger.warning(
            "Retention deleted events that a webhook waited for",
            metadata: ["webhook": "\(errand.hook)", "channel": "\(channel)", "seqs": "\(seqs)"])
        let last = MessageID(channel: channel, seq: seqs.upperBound)
        let delivery = HookPoster.unsent(last, .messageCreated, HookSchedule.trimmed, errand)
        _ = await self.report(channel, through: last.seq, [delivery], errand)
    }

    /// - Returns: false when nothing came of it.
    private func repeatPost(_ earlier: HookDelivery, _ errand: HookErrand) async -> Bool {
        let event = earlier.event
        guard let hearing = await self.hearing(of: event.channel, errand) else { return false }
        guard let page = await errand.events(of: event.channel, after: event.seq - 1, limit: 1) else { return false }
        let delivery: HookDelivery
        if let found = page.events.first, found.seq == event.seq, !found.isErased, hearing.isHeard {
            delivery = await self.poster.post(found, hearing, attempts: earlier.attempts.count + 1, errand)
        } else {
            delivery = HookPoster.unsent(event, earlier.kind, HookSchedule.unreadable, errand)
        }
        return await self.report(event.channel, through: nil, [delivery], errand) != nil
    }

    /// nil once this node should post no more for the webhook.
    private func hearing(of channel: ChannelID, _ errand: HookErrand) async -> HookHearing? {
        await errand.onLoop { router in
            guard self.works[errand.shard]?.life == errand.life else { return nil }
            return router.host.hearing(of: errand.hook, in: channel, errand.shard)
        }
    }

    /// - Returns: what the next post has to know, so that it need not ask; nil once the shard is not led here any more.
    private func report(
        _ channel: ChannelID, through: UInt64?, _ deliveries: [HookDelivery], _ errand: HookErrand
    ) async -> (hearing: HookHearing?, head: UInt64)? {
        let report = HookReport(hook: errand.hook, channel: channel, through: through, deliveries: deliveries)
        return await errand.onLoop { router in
            for delivery in deliveries { self.count(delivery, of: errand.hook, router) }
            guard self.works[errand.shard]?.life == errand.life else { return nil }
            self.reported += 1
            self.works[errand.shard]?.take(report)
            self.schedule(errand.shard, router)
            let mayGoOn = self.works[errand.shard]?.isFull == false && !self.failing.contains(errand.hook)
            return (
                !mayGoOn ? nil : router.host.hearing(of: errand.hook, in: channel, errand.shard),
                router.host.head(of: channel, in: errand.shard)
            )
        }
    }

    private func count(_ delivery: HookDelivery, of hook: HookID, _ router: Router) {
        router.hookAttempts.count(delivery)
        // What was given up without a post says nothing of the receiver.
        guard let attempt = delivery.attempts.last,
            ![HookSchedule.expired, HookSchedule.unreadable, HookSchedule.trimmed].contains(attempt.failure)
        else { return }
        self.failing.note(
            hook, isSuccess: attempt.isSuccess, at: router.loop.now, jitter: .random(in: 0...1))
        router.hookAttempts.heldBack = self.failing.count
    }

    // MARK: Telling the log

    private func schedule(_ shard: ShardID, _ router: Router) {
        guard self.works[shard]?.beginReport() == true else { return }
        let pause = self.works[shard]?.fillsCommand == true ? TimeAmount.zero : Self.reportPause
        router.loop.scheduleTask(in: pause) { self.propose(shard, router) }
    }

    private func propose(_ shard: ShardID, _ router: Router) {
        guard let reports = self.works[shard]?.nextReports(), let life = self.works[shard]?.life else { return }
        router.host.propose(shard, router.logged(HooksDelivered(reports), at: router.settings.now())) { outcome in
            guard self.works[shard]?.life == life else { return }
            guard case .applied = outcome else { return self.refused(reports, shard, router) }
            self.works[shard]?.reported(reports)
            if self.works[shard]?.hasReports == true { self.schedule(shard, router) }
            self.serve(shard, router)
        }
    }

    /// The next leader posts again what the log does not know. This one tells it until it listens: a full disk would
    /// otherwise have receivers hear the same events without an end.
    private func refused(_ reports: [HookReport], _ shard: ShardID, _ router: Router) {
        guard router.host.isLeader(of: shard) else {
            self.works[shard] = nil
            return
        }
        self.works[shard]?.putBack(reports)
        router.loop.scheduleTask(in: Self.refusalPause) { self.propose(shard, router) }
    }
}
