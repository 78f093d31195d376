import ChatMachine
import ChatModel
import ClusterModel
import Foundation
import GRDB

// Answers for which the table `item` is read.

extension ShardProjection {
    func answerFromItems(_ request: HistoryRequest) throws(ProjectionError) -> QueryAnswer {
        switch request {
        case .edits(let message, let head):
            guard message.seq <= head else { return .refused(.notFound) }
            return .edits(try self.read { db in try ItemKey.edits(Self.items(ItemPage(editsOf: message), db)) })
        case .items(let page, let answer): return try self.read { db in try Self.answer(page, as: answer, db).result }
        case .search(let search): return try self.hits(of: search)
        case .heldEvents(let channel, let after, let limit, let head):
            guard let number = self.number(of: channel) else { return GetHeldEvents.result.wrap(HeldEvents()) }
            return GetHeldEvents.result.wrap(
                try self.read { db in try HeldRows.page(of: channel, number, after: after, limit: limit, head: head, db)
                })
        case .messages, .scatteredMessages, .message, .events, .views, .thread, .lostThread: return .refused(.invalid)
        }
    }

    /// A page allows for filters that drop most rows, so its limit is far above what a response usually needs. This reads
    /// a few rows first, and more only while the response is not full.
    static func answer(
        _ page: ItemPage, as answer: ItemAnswer, _ db: Database
    ) throws -> (result: QueryAnswer, rowsRead: Int) {
        if case .openNotifications(let wanted) = answer {
            let rows = try wanted.pages.flatMap { try Self.items($0, db) }
            return (try answer.answer(rows) { _ in false }, rows.count)
        }
        // A file has two rows if it has a preview.
        var limit: Int = min(answer.resultsMax.map { 2 * $0 + 2 } ?? page.limit, page.limit)
        var rowsRead: Int = 0
        while true {
            let part = ItemPage(
                kind: page.kind, from: page.from, to: page.to, limit: limit, isDescending: page.isDescending)
            let rows: [ItemRow] = try Self.items(part, db)
            let marks: Set<[UInt8]> = try Self.readMarks(of: rows, page.kind, db)
            let result: QueryAnswer = try answer.answer(rows) { marks.contains($0) }
            rowsRead += rows.count
            if rows.count < limit || limit == page.limit || answer.isFull(result, from: rows) {
                return (result, rowsRead)
            }
            limit = min(limit * 8, page.limit)
        }
    }

    static func items(_ page: ItemPage, _ db: Database) throws -> [ItemRow] {
        let select = try db.cachedStatement(
            sql: """
                SELECT key, value FROM item WHERE kind = ? AND key >= ? AND key < ?
                ORDER BY key \(page.isDescending ? "DESC" : "ASC") LIMIT ?
                """)
        let rows = try Row.fetchCursor(
            select, arguments: [Int64(page.kind.rawValue), Data(page.from), Data(page.to), Int64(page.limit)])
        var items: [ItemRow] = []
        while let row = try rows.next() {
            items.append(ItemRow(key: try Self.bytes(row, 0), value: try Self.bytes(row, 1)))
        }
        return items
    }

    /// Which of these notifications have been read.
    private static func readMarks(of rows: [ItemRow], _ kind: ItemKind, _ db: Database) throws -> Set<[UInt8]> {
        guard kind == .notification, let first = rows.first?.key, let last = rows.last?.key else { return [] }
        let isAscending = first.lexicographicallyPrecedes(last)
        let select = try db.cachedStatement(sql: "SELECT key FROM item WHERE kind = ? AND key BETWEEN ? AND ?")
        let marks = try Row.fetchCursor(
            select,
            arguments: [
                Int64(ItemKind.notificationRead.rawValue), Data(isAscending ? first : last),
                Data(isAscending ? last : first),
            ])
        var keys: Set<[UInt8]> = []
        while let row = try marks.next() { keys.insert(try Self.bytes(row, 0)) }
        return keys
    }
}

extension ItemAnswer {
    /// Nil if the result needs every row of its page.
    fileprivate var resultsMax: Int? {
        switch self {
        case .audit(_, let limit, _), .notifications(_, _, let limit, _), .deliveries(_, _, _, let limit),
            .keptFiles(let limit):
            limit
        case .flags, .drafts, .filePieces, .surface, .keyed, .channelChanges, .endedCall, .holdUsage,
            .openNotifications:
            nil
        }
    }

    /// Whether further rows would leave the result as it is.
    fileprivate func isFull(_ result: QueryAnswer, from rows: [ItemRow]) -> Bool {
        switch result {
        case .audit(let entries, _): entries.count == self.resultsMax
        case .notifications(let views, _): views.count == self.resultsMax
        case .deliveries(let deliveries): deliveries.count == self.resultsMax
        // A file is complete once a row of the next one follows. Keys begin with the file's id.
        case .keptFiles(let files): Set(rows.map { $0.key.prefix(16) }).count > files.count
        default: false
        }
    }
}
