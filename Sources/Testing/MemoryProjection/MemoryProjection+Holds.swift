import ChatMachine
import ChatModel
import ClusterModel

// The copies that a legal hold keeps of erased events.

extension MemoryProjection {
    mutating func hold(_ seqs: ClosedRange<UInt64>, of channel: ChannelID) {
        for event in self.rows(channel, after: max(seqs.lowerBound, 1) - 1, through: seqs.upperBound) {
            let place = Place(kind: ItemKind.heldEvent.rawValue, key: ItemKey.of(event.messageID))
            if self.items[place] == nil { self.items[place] = event.encoded }
        }
        self.countHeld(of: channel)
    }

    mutating func release(_ channel: ChannelID, through: UInt64) {
        self.items = self.items.filter { place, _ in Self.heldSeq(at: place, of: channel).map { $0 > through } ?? true }
        self.countHeld(of: channel)
    }

    func heldEvents(of channel: ChannelID, after: UInt64, limit: Int, head: UInt64) throws(WireError) -> HeldEvents {
        var live: [UInt64: DurableEvent?] = [:]
        for event in self.rows(channel, after: after, through: head).prefix(limit) {
            live.updateValue(event, forKey: event.seq)
        }
        let held = self.rows(ItemPage(heldEventsOf: channel, after: after, through: head, limit: limit))
        return try HeldEvents(held: held, live: live, limit: limit, head: head)
    }

    private mutating func countHeld(of channel: ChannelID) {
        let bytes = self.items.reduce(0) { $0 + (Self.heldSeq(at: $1.key, of: channel) == nil ? 0 : $1.value.count) }
        self.items[Place(kind: ItemKind.heldSize.rawValue, key: ItemKey.of(channel))] =
            bytes > 0 ? HeldSize(bytes: UInt64(bytes)).encoded : nil
    }

    private static func heldSeq(at place: Place, of channel: ChannelID) -> UInt64? {
        guard place.kind == ItemKind.heldEvent.rawValue, let event = ItemKey.message(place.key) else { return nil }
        return event.channel == channel ? event.seq : nil
    }
}
