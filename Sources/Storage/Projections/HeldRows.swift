import ChatMachine
import ChatModel
import ClusterModel
import Foundation
import GRDB

/// The copies that a legal hold keeps of erased events. They are items, so checksums, scrubs, snapshots and backups
/// cover them, and neither history nor search reads them.
enum HeldRows {
    /// An event that is held already keeps its first copy, since the live one may have lost a file by now.
    static func copy(_ seqs: ClosedRange<UInt64>, of channel: ChannelID, _ number: Int64, _ db: Database) throws {
        let insert = try db.cachedStatement(sql: "INSERT OR IGNORE INTO item (kind, key, value) VALUES (?, ?, ?)")
        var added: Int64 = 0
        for (seq, event) in try Self.live(seqs, of: channel, number, limit: .max, db).sorted(by: { $0.key < $1.key }) {
            let (key, value) = (ItemKey.of(MessageID(channel: channel, seq: seq)), event?.encoded ?? [])
            try insert.execute(arguments: [Int64(ItemKind.heldEvent.rawValue), Data(key), Data(value)])
            if db.changesCount > 0 { added += Int64(value.count) }
        }
        try Self.changeSize(of: channel, by: added, db)
    }

    static func release(_ channel: ChannelID, through: UInt64, _ db: Database) throws {
        let page = ItemPage(heldEventsOf: channel, after: 0, through: through, limit: .max)
        let rows = "FROM item WHERE kind = ? AND key >= ? AND key < ?"
        let arguments: StatementArguments = [Int64(page.kind.rawValue), Data(page.from), Data(page.to)]
        let bytes = try Int64.fetchOne(db, sql: "SELECT SUM(LENGTH(value)) \(rows)", arguments: arguments)
        try db.execute(sql: "DELETE \(rows)", arguments: arguments)
        try Self.changeSize(of: channel, by: -(bytes ?? 0), db)
    }

    static func page(
        of channel: ChannelID, _ number: Int64, after: UInt64, limit: Int, head: UInt64, _ db: Database
    ) throws -> HeldEvents {
        guard after < head else { return HeldEvents() }
        let held = try ShardProjection.items(
            ItemPage(heldEventsOf: channel, after: after, through: head, limit: limit), db)
        let live = try Self.live(after + 1...head, of: channel, number, limit: limit, db)
        return try HeldEvents(held: held, live: live, limit: limit, head: head)
    }

    /// Reads whole runs until it has `limit` events. An event in a gap is nil.
    private static func live(
        _ seqs: ClosedRange<UInt64>, of channel: ChannelID, _ number: Int64, limit: Int, _ db: Database
    ) throws -> [UInt64: DurableEvent?] {
        let select = try db.cachedStatement(
            sql: """
                SELECT id, count, head, body FROM run WHERE id BETWEEN
                    COALESCE((SELECT id FROM run WHERE id BETWEEN ?1 AND ?2 ORDER BY id DESC LIMIT 1), ?2) AND ?3
                ORDER BY id
                """)
        let runs = try Row.fetchCursor(
            select,
            arguments: [
                EventRow.id(number, 0), EventRow.id(number, seqs.lowerBound), EventRow.id(number, seqs.upperBound),
            ])
        var events: [UInt64: DurableEvent?] = [:]
        while events.count < limit, let row = try runs.next() {
            if try HistoryGap.isGap(row) {
                let (first, count): (UInt64, Int64) = (EventRow.seq(row[0]), row[1])
                for seq in first..<first + UInt64(count) where seqs.contains(seq) {
                    events.updateValue(nil, forKey: seq)
                }
            } else {
                for event in try ShardProjection.events(row, channel) where seqs.contains(event.seq) {
                    events.updateValue(event, forKey: event.seq)
                }
            }
        }
        return events
    }

    private static func changeSize(of channel: ChannelID, by change: Int64, _ db: Database) throws {
        guard change != 0 else { return }
        let key = ItemKey.of(channel)
        let page = ItemPage(kind: .heldSize, from: key, to: ItemKey.end(of: key), limit: 1, isDescending: false)
        let before = try ShardProjection.items(page, db).first.map { try HeldSize(encoded: $0.value).bytes } ?? 0
        let after = Int64(clamping: before) + change
        let row: RowChange =
            after > 0
            ? .keep(.heldSize, key: key, value: HeldSize(bytes: UInt64(after)).encoded) : .drop(.heldSize, key: key)
        try RowBatch.writeItems([0], of: [row], to: db)
    }
}
