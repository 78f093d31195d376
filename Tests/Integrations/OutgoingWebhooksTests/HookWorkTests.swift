import ChatModel
import ChatService
import ClusterModel
import Testing

@testable import OutgoingWebhooks

/// What a leader remembers of webhooks, and when it tries again.
@Suite struct HookWorkTests {
    private static let hook = HookID(high: 1, low: 1)
    private static let room = ChannelID(high: 2, low: 2)
    private static let now = Timestamp(milliseconds: 1_750_000_000_000)

    private static func report(through: UInt64?) -> HookReport {
        let seq = through ?? 1
        let attempt = HookAttempt(at: Self.now, status: 200, failure: nil, milliseconds: 1)
        let delivery = HookDelivery(
            event: MessageID(channel: Self.room, seq: seq), kind: .messageCreated, attempts: [attempt], next: nil)
        return HookReport(hook: Self.hook, channel: Self.room, through: through, deliveries: [delivery])
    }

    @Test func `reports of one channel are one, and go again in their order`() {
        var work = HookWork(life: 1)
        for seq in 1...3 as ClosedRange<UInt64> { work.take(Self.report(through: seq)) }
        let first = work.nextReports()
        #expect(first.map(\.through) == [3] && first[0].deliveries.map(\.event.seq) == [1, 2, 3])
        work.take(Self.report(through: 4))
        work.putBack(first)
        let again = work.nextReports()
        #expect(again.map(\.through) == [4] && again[0].deliveries.map(\.event.seq) == [1, 2, 3, 4])
        #expect(!work.hasReports && work.positions.values.map(\.self) == [5])
        work.reported(again)
        #expect(work.positions.isEmpty)
    }

    @Test func `nothing more is posted while the log takes no reports`() {
        var work = HookWork(life: 1)
        for seq in 1..<UInt64(HookWork.reportsMax) { work.take(Self.report(through: seq)) }
        #expect(!work.isFull)
        work.take(Self.report(through: UInt64(HookWork.reportsMax)))
        #expect(work.isFull)
    }

    private static func next(_ status: UInt16?, attempts: Int, retryAfter: UInt32? = nil) -> Int64? {
        let outcome = PostOutcome(status: status, milliseconds: 1, retryAfterSeconds: retryAfter)
        let next = HookSchedule.usual.next(after: outcome, attempts: attempts, at: Self.now, jitter: 0.5)
        return next.map { $0.milliseconds - Self.now.milliseconds }
    }

    @Test func `pauses double, and the fifth failure is the last`() {
        #expect((1...5).map { Self.next(500, attempts: $0) } == [1_000, 2_000, 4_000, 8_000, nil])
        #expect(Self.next(nil, attempts: 1) == 1_000 && Self.next(302, attempts: 1) == 1_000)
        #expect(Self.next(204, attempts: 1) == nil && Self.next(410, attempts: 1) == nil)
    }

    @Test func `a receiver may ask for a longer pause, up to a day`() {
        #expect(Self.next(429, attempts: 1, retryAfter: 30) == 30_000)
        #expect(Self.next(503, attempts: 4, retryAfter: 1) == 8_000)
        #expect(Self.next(503, attempts: 1, retryAfter: .max) == 86_400_000)
    }
}
