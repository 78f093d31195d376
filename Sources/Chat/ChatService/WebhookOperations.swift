import ChatModel
import ClusterModel

/// What only the nodes that deliver an outgoing webhook know or can do. Any thread.
package protocol WebhookOperations: Sendable {
    /// The live state of each webhook, summed over the nodes that deliver it.
    func queues(of hooks: [OutgoingHook]) async -> [HookID: WebhookQueue]

    /// Sends a `ping` event from a node that delivers the webhook, so that it takes the network path of real events.
    func ping(_ hook: OutgoingHook) async throws(ServiceError) -> PostOutcome

    /// Sends an event that `RedeliverEvent` has queued now, even if the webhook is throttled.
    ///
    /// Best effort: if the delivering node cannot be reached, the event is sent in its turn.
    func redeliver(_ event: MessageID, to hook: HookID) async
}

/// The live state of an outgoing webhook's deliveries.
package struct WebhookQueue: Hashable, Sendable {
    /// Channel events without a finished first attempt. An upper bound: it includes types that the webhook will skip.
    package var queued: UInt64 = 0
    package var inFlight: UInt64 = 0
    /// Events that wait for a retry or a redelivery.
    package var retrying: UInt64 = 0
    package var nextRetry: Timestamp?
    package var throttle: Throttle?
    /// False if the leader of one of the webhook's shards did not report, so that the counts may be too low.
    package var isComplete = true

    /// A temporary stop of all requests. Events keep queueing, unlike those of a disabled webhook.
    package struct Throttle: Hashable, Sendable {
        package let until: Timestamp
        package let reason: Reason

        package init(until: Timestamp, reason: Reason) {
            self.until = until
            self.reason = reason
        }
    }

    package enum Reason: UInt16, NamedCase, Sendable, Hashable, ByteCoded {
        /// The receiver asked for it.
        case rateLimited = 1
        /// Too many consecutive requests failed.
        case failures = 2
        package static var wireName: StaticStringName { "WebhookQueue.Reason" }

        package var name: String {
            switch self {
            case .rateLimited: "rate_limited"
            case .failures: "failures"
            }
        }
    }

    package init() {}

    /// Adds the state of another shard or node.
    package mutating func add(_ other: WebhookQueue) {
        self.queued &+= other.queued
        self.inFlight &+= other.inFlight
        self.retrying &+= other.retrying
        self.nextRetry = [self.nextRetry, other.nextRetry].compactMap { $0 }.min()
        self.throttle = [self.throttle, other.throttle].compactMap { $0 }.max { $0.until < $1.until }
    }
}
