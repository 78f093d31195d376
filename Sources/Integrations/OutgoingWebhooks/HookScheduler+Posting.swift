// The steps of an errand: read events, have each posted, report it.

import ChatMachine
import ChatModel
import ClusterModel
import Logging
import NIOCore
import Replication
import Routing

extension HookScheduler {
    /// Events that are read at once.
    private static let pageLength = 64
    /// After this time the rest of a page is read again: a message in it may have been deleted.
    private static let pageLifetime = TimeAmount.milliseconds(250)

    /// Posts what the errand's channel has for the webhook, in the order of its events, until there is no more.
    func postEvents(after: UInt64, _ errand: HookErrand) {
        errand.read(after: after, limit: Self.pageLength) { page in
            guard let page else { return self.end(errand) }
            let floor = page.events.first.map { $0.seq - 1 } ?? page.head
            guard let hearing = self.hearing(errand) else { return self.end(errand) }
            guard floor <= after else {
                return hearing.hook.isSubscription
                    ? self.skipDropped(through: floor, errand) : self.skipTrimmed(after + 1...floor, errand)
            }
            self.post(page.events[...], until: errand.router.loop.now + Self.pageLifetime, hearing, errand)
        }
    }

    /// Posts the first of `events` that concerns the webhook.
    private func post(
        _ events: ArraySlice<DurableEvent>, until expiry: NIODeadline, _ hearing: HookHearing, _ errand: HookErrand
    ) {
        guard !hearing.hook.isSubscription else { return self.sendToApp(events, until: expiry, hearing, errand) }
        guard !hearing.isFull, !self.isRateLimited(hearing.hook, errand.router), let last = events.last else {
            return self.end(errand)
        }
        guard let place = events.firstIndex(where: hearing.concerns) else {
            self.report(nil, through: last.seq, errand)
            return self.proceed(after: last.seq, with: [], until: expiry, errand)
        }
        let (event, seq) = (events[place], events[place].seq)
        let finish: @Sendable (HookDelivery) -> Void = { delivery in
            self.report(delivery, through: seq, errand)
            self.proceed(after: seq, with: events[(place + 1)...], until: expiry, errand)
        }
        guard HookSchedule.hasExpired(event, at: errand.now) else {
            return self.send(event, hearing, attempts: 1, errand, then: finish)
        }
        // In a new task, so that a long backlog neither deepens the stack nor delays the loop's other tasks.
        let delivery = HookPoster.unsent(event.messageID, event.body.kind, HookSchedule.expired, errand)
        errand.router.loop.execute { finish(delivery) }
    }

    func proceed(
        after seq: UInt64, with rest: ArraySlice<DurableEvent>, until expiry: NIODeadline, _ errand: HookErrand
    ) {
        guard self.works[errand.shard]?.isFull == false, !self.failing.contains(errand.hook),
            let hearing = self.hearing(errand), hearing.head > seq
        else { return self.end(errand) }
        guard !rest.isEmpty, errand.router.loop.now < expiry else { return self.postEvents(after: seq, errand) }
        self.post(rest, until: expiry, hearing, errand)
    }

    /// Retention does not wait for a receiver. The delivery log and the node's log say what it has lost by that.
    private func skipTrimmed(_ seqs: ClosedRange<UInt64>, _ errand: HookErrand) {
        errand.router.logger.warning(
            "Retention deleted events before a webhook received them",
            metadata: ["webhook": "\(errand.hook)", "channel": "\(errand.channel)", "seqs": "\(seqs)"])
        let last = MessageID(channel: errand.channel, seq: seqs.upperBound)
        self.report(HookPoster.unsent(last, .messageCreated, HookSchedule.trimmed, errand), through: last.seq, errand)
        self.end(errand)
    }

    func postAgain(_ earlier: HookDelivery, _ errand: HookErrand) {
        let finish: @Sendable (HookDelivery) -> Void = { delivery in
            self.report(delivery, through: nil, errand)
            self.end(errand, staysBusy: true)
        }
        errand.read(after: earlier.event.seq - 1, limit: 1) { page in
            guard let page, let hearing = self.hearing(errand) else { return self.end(errand) }
            let stored = page.events.first { $0.seq == earlier.event.seq }
            guard !hearing.hook.isSubscription else { return self.resendToApp(stored, after: earlier, hearing, errand) }
            guard let event = stored, !event.isErased, hearing.isHeard else {
                return finish(HookPoster.unsent(earlier.event, earlier.kind, HookSchedule.unreadable, errand))
            }
            self.send(event, hearing, attempts: earlier.attempts.count + 1, errand, then: finish)
        }
    }

    private func send(
        _ event: DurableEvent, _ hearing: HookHearing, attempts: Int, _ errand: HookErrand,
        then finish: @escaping @Sendable (HookDelivery) -> Void
    ) {
        self.poster.post(event, hearing, attempts: attempts, errand) { delivery, outcome in
            self.obeyRateLimit(in: outcome, for: hearing.hook, errand.router)
            finish(delivery)
        }
    }

    /// nil once this node should post no more for the webhook.
    func hearing(_ errand: HookErrand) -> HookHearing? {
        guard self.works[errand.shard]?.life == errand.life else { return nil }
        return errand.hearing()
    }
}
