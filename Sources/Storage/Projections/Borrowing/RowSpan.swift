import ChatMachine
import ChatModel
import ClusterModel

/// A range of a table's keys that means the same in every replica of a shard.
package struct RowSpan: Hashable, Sendable {
    enum Table: UInt16, ByteCoded, Sendable {
        case record = 1
        case item = 2
        /// Replicas cut events into different runs, so a key is that of an event, with the kind 0.
        case run = 3

        static var wireName: StaticStringName { "table" }

        var name: String {
            switch self {
            case .record: "record"
            case .item: "item"
            case .run: "run"
            }
        }
    }

    let table: Table
    let from: RowKey
    /// Exclusive.
    let to: RowKey

    func overlaps(_ other: RowSpan) -> Bool {
        self.table == other.table && self.from < other.to && other.from < self.to
    }
}

extension RowSpan {
    init(_ table: Table, _ kind: UInt16, _ keys: (from: [UInt8], to: [UInt8])) {
        self.init(
            table: table, from: RowKey(kind: Int64(kind), key: keys.from), to: RowKey(kind: Int64(kind), key: keys.to))
    }

    /// Without the negative kinds, which mark a file's own gaps.
    init(_ table: Table, _ loss: ReadableRows.Loss) {
        self.init(table: table, from: max(loss.after.next, RowKey(kind: 0, key: [])), to: loss.before)
    }

    init(_ gap: RecordGap) {
        self.init(Table.record, gap.kind.rawValue, MessageOverlay.keys(gap.events.channel, gap.events.seqs))
    }

    init(_ gap: ItemGap) { self.init(Table.item, gap.kind.rawValue, (from: gap.from, to: gap.to)) }

    init(items kind: ItemKind, prefix: [UInt8]) {
        self.init(Table.item, kind.rawValue, (from: prefix, to: ItemKey.end(of: prefix)))
    }

    /// Nil unless these are events of one channel.
    var events: EventRange? {
        guard self.table == .run, let first = ItemKey.message(self.from.key), let end = ItemKey.message(self.to.key),
            first.channel == end.channel, first.seq < end.seq
        else { return nil }
        return EventRange(first.channel, first.seq...(end.seq - 1))
    }
}

extension RowSpan: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.table)
        writer.write(self.from)
        writer.write(self.to)
    }

    package init(from reader: inout ByteReader) throws(WireError) {
        let table: Table = try reader.read(Table.self)
        let from: RowKey = try reader.read(RowKey.self)
        self.init(table: table, from: from, to: try reader.read(RowKey.self))
    }
}

extension RowKey {
    init(event seq: UInt64, of channel: ChannelID) {
        self.init(kind: 0, key: ItemKey.of(MessageID(channel: channel, seq: seq)))
    }

    /// The lowest key above this one.
    var next: RowKey { RowKey(kind: self.kind, key: self.key + [0]) }
}

extension RowKey: Wire {
    func encode(into writer: inout ByteWriter) {
        writer.write(self.kind)
        writer.write(self.key)
    }

    init(from reader: inout ByteReader) throws(WireError) {
        let kind: Int64 = try reader.read(Int64.self)
        self.init(kind: kind, key: try reader.readBytes())
    }
}
