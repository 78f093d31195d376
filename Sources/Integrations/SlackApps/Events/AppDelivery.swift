import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel
import UseCases

/// A row of an app's delivery log: one of Slack's events, or a command or interaction that failed.
package struct AppDelivery: Sendable {
    package let id: String
    package let type: String
    /// Which command or interaction it was; nil for an event.
    package let name: String?
    package let channel: ChannelID?
    package let attempts: [HookAttempt]
    package let next: Timestamp?
    package let state: HookDelivery.State
    /// Of the first attempt.
    package let at: Timestamp

    /// One row for each part of a stored delivery.
    package static func rows(of delivery: HookDelivery, after restoration: Restoration?) -> [AppDelivery] {
        guard delivery.event != RecordFailedCall.event else {
            let words = delivery.answer.unicodeScalars.split(separator: " ", maxSplits: 1).map { String($0) }
            let id = "call_\(delivery.at.milliseconds)"
            return [AppDelivery(delivery, id: id, type: words.first ?? "", name: words.dropFirst().first)]
        }
        let entries = EventReceipt(stored: delivery.answer).entries
        guard !entries.isEmpty else {
            return [AppDelivery(delivery, id: HookPayload.id(of: delivery.event, after: restoration), type: "skipped")]
        }
        return entries.map { entry in
            AppDelivery(
                entry.acknowledgement.map(delivery.ending) ?? delivery,
                id: entry.part.id(of: delivery.event, delivery.kind, after: restoration), type: entry.part.type.rawValue
            )
        }
    }

    private init(_ delivery: HookDelivery, id: String, type: String, name: String? = nil) {
        self.id = id
        self.type = type
        self.name = name
        self.channel = delivery.event.channel == .accounts ? nil : delivery.event.channel
        self.attempts = delivery.attempts
        self.next = delivery.next
        self.state = delivery.state
        self.at = delivery.at
    }
}

extension HookDelivery {
    /// The delivery as one acknowledged part saw it. A stored attempt has the worst result of all parts.
    fileprivate func ending(with acknowledgement: EventReceipt.Acknowledgement) -> HookDelivery {
        var attempts = Array(self.attempts.prefix(max(acknowledgement.attempt, 1)))
        if let last = attempts.popLast() {
            attempts.append(
                HookAttempt(at: last.at, status: acknowledgement.status, failure: nil, milliseconds: last.milliseconds))
        }
        return HookDelivery(event: self.event, kind: self.kind, attempts: attempts, next: nil)
    }
}

extension ChatActions {
    /// The app's deliveries that began before `before`, newest first. The caller checks who may see them.
    ///
    /// - Returns: `next` is the `before` of the following page; nil on the last one.
    package func deliveries(
        of bot: UserID, before: Timestamp?, state: HookDelivery.State?, limit: UInt32
    ) async throws -> (rows: [AppDelivery], next: Timestamp?) {
        // A stored delivery that is waiting or failed can have delivered parts, so that filter applies to rows only.
        let stored = state == .delivered ? nil : state
        let found = try await withThrowingTaskGroup(of: [HookDelivery].self) { tasks in
            for shard in [.directory] + self.chat.channelShards {
                // The whole log: it is ordered by the ends of first attempts, and pages by their starts.
                let query = ListDeliveries(
                    shard, HookID(subscriptionOf: bot), before: before, since: nil, stored,
                    limit: UInt32(ShardMachine.pageMax),
                    viewer: Principal(bot, as: .member))
                tasks.addTask { try await self.answer(query) }
            }
            return try await tasks.reduce([], +).sorted { ($1.at, $1.event) < ($0.at, $0.event) }
        }
        let restoration = self.chat.directory.restoration
        var rows: [AppDelivery] = []
        var last: Timestamp?
        for (place, delivery) in found.enumerated() {
            if max(rows.count, place) >= limit, delivery.at != last { return (rows, last) }
            rows += AppDelivery.rows(of: delivery, after: restoration).filter { state == nil || $0.state == state }
            last = delivery.at
        }
        return (rows, nil)
    }
}
