import ChatModel
import ClusterModel

// The items of held channels. A projection writes them itself, for `RowChange.hold`, because no machine has the texts.

extension ItemKey {
    /// Of the item `.heldSize`.
    package static func of(_ channel: ChannelID) -> [UInt8] { RecordKey.of(channel) }
}

/// The value of the item `.heldSize`: the bytes of a channel's held events. There is no item for 0.
package struct HeldSize: Wire {
    package let bytes: UInt64

    package init(bytes: UInt64) { self.bytes = bytes }
    package func encode(into writer: inout ByteWriter) { writer.writeVariable(self.bytes) }
    package init(from reader: inout ByteReader) throws(WireError) { self.bytes = try reader.readVariable() }
}

extension ItemPage {
    /// Held events with seqs after `after`, through `head`.
    package init(heldEventsOf channel: ChannelID, after: UInt64, through head: UInt64, limit: Int) {
        self.init(
            kind: .heldEvent, from: ItemKey.of(MessageID(channel: channel, seq: min(after, head) + 1)),
            to: ItemKey.of(MessageID(channel: channel, seq: head + 1)), limit: limit, isDescending: false)
    }
}

extension HeldEvents {
    /// A page ends with the event that reaches this, so that it fits into a message between nodes.
    private static let bytesMax = 1 << 19

    /// A held event takes the place of the live one.
    ///
    /// - Parameters:
    ///   - held: the first `limit` rows of the page. An empty one stands for a lost event.
    ///   - live: at least the first `limit` events of the page; nil for a lost one.
    package init(held: [ItemRow], live: [UInt64: DurableEvent?], limit: Int, head: UInt64) throws(WireError) {
        var all = live
        for row in held {
            guard let seq = ItemKey.message(row.key)?.seq else { throw .invalid("item key") }
            let event: DurableEvent? = row.value.isEmpty ? nil : try DurableEvent(encoded: row.value)
            all.updateValue(event, forKey: seq)
        }
        self.init()
        var bytes = 0
        for (seq, event) in all.sorted(by: { $0.key < $1.key }).prefix(limit) where bytes < Self.bytesMax {
            self.next = seq < head ? seq : nil
            guard let event else {
                self.lost.append(seq)
                continue
            }
            self.events.append(event)
            bytes += event.encoded.count
        }
    }
}

/// What a machine knows of its holds' usage. The sizes of held events come from the items.
package struct HoldUsageRequest: Hashable, Sendable {
    var usage: [HoldUsage] = []
    /// For each channel with held content, the places in `usage` of the holds that cover it.
    var places: [ChannelID: [Int]] = [:]

    func answer(_ sizes: [ItemRow]) throws(WireError) -> [HoldUsage] {
        var usage = self.usage
        for row in sizes {
            guard let channel: ChannelID = RecordKey.id(row.key) else { throw .invalid("item key") }
            let size = try HeldSize(encoded: row.value)
            for place in self.places[channel] ?? [] { usage[place].keptBytes += size.bytes }
        }
        return usage
    }
}
