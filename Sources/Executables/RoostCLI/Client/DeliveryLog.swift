import ClusterModel
import JSON

/// A delivery of an outgoing webhook, as `GET /v1/webhooks/outgoing/{id}/deliveries` lists it.
struct DeliveryReport: Decodable, Sendable {
    struct Attempt: Decodable, Sendable {
        let at: String
        let status: Int?
        let error: String?
        let milliseconds: Int
        enum CodingKeys: String, CodingKey {
            case at, status, error
            case milliseconds = "duration_ms"
        }
    }
    struct Page: Decodable, Sendable {
        let items: [DeliveryReport]
        let next: String?
        enum CodingKeys: String, CodingKey {
            case items
            case next = "next_cursor"
        }
    }
    let id: String
    let type: String
    let channelID: String
    let at: String
    let state: String
    let attempts: [Attempt]

    enum CodingKeys: String, CodingKey {
        case id, type, at, state, attempts
        case channelID = "channel_id"
    }

    /// Milliseconds since 1970 of the first attempt, which the log is sorted by.
    var time: Int64 { CalendarTime(self.at)?.timestamp.milliseconds ?? 0 }
}

/// One line of `roost ctl hooks tail`.
struct AttemptReport: Encodable, Sendable {
    let at: String
    /// Of the delivery after this attempt.
    let state: String
    let status: Int?
    let error: String?
    let milliseconds: Int
    let event: String
    let channelID: String
    let deliveryID: String

    enum CodingKeys: String, CodingKey {
        case at, state, status, error, event
        case milliseconds = "duration_ms"
        case channelID = "channel_id"
        case deliveryID = "delivery_id"
    }
}

/// Tells the attempts of a delivery log that are new since the last look.
///
/// The log is sorted by first attempts, and an attempt is in it only once it has ended. So each look goes back to the
/// oldest delivery that may still change.
struct DeliveryLog: Sendable {
    private struct Key: Hashable {
        let delivery: String
        let at: String
    }
    /// Of deliveries from `floor` on.
    private var seen: Set<Key> = []
    /// No delivery whose first attempt was earlier can have a new one.
    private(set) var floor: Int64 = 0

    /// A post has 10 s, and the clocks of two leaders may differ.
    private static let lateness: Int64 = 15_000

    /// - Parameters:
    ///   - deliveries: newest first.
    ///   - isWhole: whether they reach back to the floor, or to the log's beginning.
    /// - Returns: in the order of their times.
    mutating func take(_ deliveries: [DeliveryReport], isWhole: Bool) -> [AttemptReport] {
        if !isWhole, let last = deliveries.last { self.floor = max(self.floor, last.time) }
        var new: [AttemptReport] = []
        var seen: Set<Key> = []
        for delivery in deliveries where delivery.time >= self.floor {
            for (place, attempt) in delivery.attempts.enumerated() {
                let key = Key(delivery: delivery.id, at: attempt.at)
                guard seen.insert(key).inserted, !self.seen.contains(key) else { continue }
                let isLast = place == delivery.attempts.count - 1
                new.append(
                    AttemptReport(
                        at: attempt.at, state: isLast ? delivery.state : "waiting", status: attempt.status,
                        error: attempt.error, milliseconds: attempt.milliseconds, event: delivery.type,
                        channelID: delivery.channelID, deliveryID: delivery.id))
            }
        }
        self.seen = seen
        if let newest = deliveries.first {
            let waiting = deliveries.last { $0.state == "waiting" }?.time ?? .max
            self.floor = max(self.floor, min(newest.time - Self.lateness, waiting))
        }
        return new.sorted { $0.at < $1.at }
    }
}
