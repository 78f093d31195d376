import ChatModel
import NIOCore

/// Limits one kind of warning to one per webhook and minute, so that a failing receiver cannot flood the log.
struct WebhookWarnings {
    private var quietUntil: [HookID: NIODeadline] = [:]

    mutating func shouldLog(_ hook: HookID, at now: NIODeadline) -> Bool {
        if let end = self.quietUntil[hook], now < end { return false }
        self.quietUntil = self.quietUntil.filter { now < $0.value }
        self.quietUntil[hook] = now + .minutes(1)
        return true
    }
}
