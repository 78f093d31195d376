import ChatModel

/// Attempts of this node to post to outgoing webhooks, counted since the start.
package struct HookAttemptCounts: Sendable {
    package private(set) var delivered: UInt64 = 0
    /// With those that the receiver answered with an error, and those that never reached it.
    package private(set) var failed: UInt64 = 0
    /// Webhooks whose receivers fail, and get one post at a time.
    package internal(set) var heldBack = 0

    /// - Parameter delivery: has its last attempt alone.
    mutating func count(_ delivery: HookDelivery) {
        if delivery.state == .delivered { self.delivered += 1 } else { self.failed += 1 }
    }
}
