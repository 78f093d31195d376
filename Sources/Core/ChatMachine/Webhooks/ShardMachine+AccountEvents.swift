import ChatModel
import ClusterModel

// The directory's sequence of account events, which subscriptions read as the channel `ChannelID.accounts`. It grows only
// while a subscription asks for it, and holds nothing but ids and times.

extension ShardMachine {
    /// A subscription that is further behind loses the oldest.
    static let accountEventsMax = 10_000

    /// - Parameter kind: `.accountCreated` or `.accountChanged`.
    mutating func offerAccountEvent(_ kind: EventKinds, of user: UserID, _ effects: inout ApplyEffects) {
        let places = self.hookQueues.indices.filter { self.hookQueues[$0].isSubscribed(to: kind) }
        guard !places.isEmpty else { return }
        let event = DurableEvent(
            channel: .accounts, seq: self.accountEventsHead + 1, at: self.clock, actor: user,
            body: kind == .accountCreated ? .memberJoined(user, .member) : .memberUpdated(user, .member))
        self.accountEvents.append(event)
        self.record(.put(kind: .accountEvent, key: ItemKey.of(event.seq), value: event.encoded), &effects)
        if self.accountEvents.count > Self.accountEventsMax {
            self.record(.delete(kind: .accountEvent, key: ItemKey.of(self.accountEvents.removeFirst().seq)), &effects)
        }
        for place in places { self.enqueue(event.messageID, for: place, &effects) }
    }

    package var accountEventsHead: UInt64 { self.accountEvents.last?.seq ?? 0 }

    /// The page begins later than `after + 1` if the events before it were dropped.
    package func accountEvents(after: UInt64, limit: Int) -> [DurableEvent] {
        let (place, isPresent) = self.accountEvents.place(of: after, by: \.seq)
        return Array(self.accountEvents.dropFirst(isPresent ? place + 1 : place).prefix(limit))
    }

    /// - Returns: false for a key that does not fit the value.
    mutating func restoreAccountEvent(_ key: [UInt8], _ value: [UInt8]) throws(WireError) -> Bool {
        let event = try DurableEvent(encoded: value)
        // Keys come in their order.
        self.accountEvents.append(event)
        return key == ItemKey.of(event.seq)
    }
}
