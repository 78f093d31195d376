import ChatModel
import ChatService
import ClusterModel

/// When a post that has failed is tried again.
package struct HookSchedule: Sendable, Equatable {
    /// Between one attempt and the next.
    package let seconds: [UInt32]
    private static let patienceMilliseconds: Int64 = 3 * 86_400_000
    static let expired = "Not sent: the event was queued for more than three days."
    static let unreadable = "Not sent: the event was deleted or the webhook no longer has access to it."
    static let trimmed = "Not sent: the retention policy deleted this event and all earlier queued events."
    /// `Retry-After` may ask for no longer pause.
    static let pauseSecondsMax: UInt32 = 86_400

    package static let usual = HookSchedule(seconds: OutgoingHook.usualRetrySeconds)

    package init(seconds: [UInt32]) { self.seconds = seconds }

    /// Whether an event that was never tried is too old to be sent.
    static func hasExpired(_ event: DurableEvent, at now: Timestamp) -> Bool {
        now.milliseconds - event.at.milliseconds > Self.patienceMilliseconds
    }

    /// - Parameters:
    ///   - attempts: that were made, with this one.
    ///   - jitter: from 0 to 1. Receivers that come back are not met by all at once.
    /// - Returns: nil when the event has arrived or is given up.
    func next(after outcome: PostOutcome, attempts: Int, at now: Timestamp, jitter: Double) -> Timestamp? {
        guard !outcome.isSuccess, outcome.status != 410, attempts <= self.seconds.count else { return nil }
        let pause = Double(self.seconds[attempts - 1]) * (0.8 + 0.4 * jitter)
        let asked = Double(min(outcome.retryAfterSeconds ?? 0, Self.pauseSecondsMax))
        return now.advanced(byMilliseconds: Int64(max(pause, asked) * 1_000))
    }
}
