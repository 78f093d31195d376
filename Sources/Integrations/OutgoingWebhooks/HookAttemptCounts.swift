import ChatModel

/// This node's delivery attempts since it started.
struct HookAttemptCounts {
    private(set) var delivered: UInt64 = 0
    /// Includes error responses and requests that never reached the receiver.
    private(set) var failed: UInt64 = 0

    /// - Parameter delivery: Holds only its last attempt.
    mutating func count(_ delivery: HookDelivery) {
        if delivery.state == .delivered { self.delivered += 1 } else { self.failed += 1 }
    }
}
