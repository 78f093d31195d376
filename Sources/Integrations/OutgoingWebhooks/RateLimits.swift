import ChatModel
import ChatService
import NIOCore

/// The webhooks whose receivers have asked for a pause. A pause holds back all of a webhook's events, not only the one
/// that was rejected.
struct RateLimits {
    private var limits: [HookID: (url: String, until: NIODeadline)] = [:]

    /// The pause that a response asks for, in seconds; nil for none.
    static func seconds(askedBy outcome: PostOutcome) -> UInt32? {
        let asked: UInt32? =
            switch outcome.status {
            case 429: max(outcome.retryAfterSeconds ?? 1, 1)
            case 503: outcome.retryAfterSeconds
            default: nil
            }
        return asked.flatMap { $0 > 0 ? min($0, HookSchedule.pauseSecondsMax) : nil }
    }

    /// When the webhook may send again; nil if it may now.
    func end(for hook: OutgoingHook, at now: NIODeadline) -> NIODeadline? {
        guard let limit = self.limits[hook.id], now < limit.until, limit.url == hook.url else { return nil }
        return limit.until
    }

    func count(at now: NIODeadline) -> Int { self.limits.values.count { now < $0.until } }

    mutating func apply(_ notice: ThrottleNotice, at now: NIODeadline) {
        self.limits = self.limits.filter { now < $0.value.until }
        guard notice.seconds > 0 else {
            self.limits[notice.hook] = nil
            return
        }
        let until = now + .seconds(Int64(notice.seconds))
        // Responses to concurrent requests arrive in any order, so a shorter pause must not replace a longer one.
        if let limit = self.limits[notice.hook], limit.url == notice.url, limit.until > until { return }
        self.limits[notice.hook] = (notice.url, until)
    }
}
