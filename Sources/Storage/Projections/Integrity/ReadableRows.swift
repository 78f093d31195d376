import Foundation
import GRDB

/// The primary key of a row of `record` or `item`, in SQLite's order.
struct RowKey: Comparable, Hashable, Sendable {
    static let first: RowKey = RowKey(kind: Int64.min, key: [])
    static let last: RowKey = RowKey(kind: Int64.max, key: [])

    let kind: Int64
    let key: [UInt8]

    static func < (left: RowKey, right: RowKey) -> Bool {
        left.kind == right.kind ? left.key.lexicographicallyPrecedes(right.key) : left.kind < right.kind
    }

    /// Later keys in ascending order, at distances that double. A channel and a seq are 24 bytes.
    fileprivate var probes: [RowKey] {
        let steps: [Int] = [1, 2, 4, 8, 16, 32, 64, 128]
        var probes: [RowKey] = []
        for place in self.key.prefix(24).indices.reversed() {
            for step in steps {
                guard let byte = UInt8(exactly: Int(self.key[place]) + step) else { break }
                probes.append(RowKey(kind: self.kind, key: Array(self.key[..<place]) + [byte]))
            }
        }
        for step in steps { probes.append(RowKey(kind: max(self.kind, -1) + Int64(step), key: [])) }
        return probes + [RowKey.last]
    }
}

/// Copies the rows of `record` or `item` around their damaged pages.
///
/// A scan ends at such a page. The next one starts from the nearest later key that can be looked up, and goes backwards until
/// it meets the damage from the other side.
struct ReadableRows {
    /// Rows between these two keys may be lost.
    typealias Loss = (after: RowKey, before: RowKey)

    private struct Scan {
        var first: RowKey?
        var last: RowKey?
        var isComplete: Bool = false
    }

    let table: String
    let copy: ShardCopy

    func copyAll() throws -> [Loss] {
        if try self.copy.ifReadable({ try self.copy.copy([self.table]) }) != nil { return [] }
        var losses: [Loss] = []
        var (start, after): (RowKey, RowKey) = (RowKey.first, RowKey.first)
        while start < RowKey.last {
            let forward: Scan = try self.scan(from: start, to: RowKey.last, isDescending: false)
            if forward.isComplete { break }
            after = forward.last ?? after
            let passed: RowKey = start
            for probe in after.probes where probe > passed {
                let backward: Scan = try self.scan(from: after, to: probe, isDescending: true)
                start = probe
                guard !backward.isComplete, backward.last != nil || probe == RowKey.last else { continue }
                losses.append((after: after, before: backward.last ?? RowKey.last))
                after = backward.first ?? after
                break
            }
        }
        return losses
    }

    private func scan(from start: RowKey, to end: RowKey, isDescending: Bool) throws -> Scan {
        let order: String = isDescending ? "DESC" : "ASC"
        let select: Statement = try self.copy.source.makeStatement(
            sql: """
                SELECT kind, key, value FROM \(self.table) WHERE (kind, key) >= (?, ?) AND (kind, key) < (?, ?)
                ORDER BY kind \(order), key \(order)
                """)
        let insert: Statement = try self.copy.target.cachedStatement(
            sql: "INSERT OR REPLACE INTO \(self.table) (kind, key, value) VALUES (?, ?, ?)")
        let rows: RowCursor = try Row.fetchCursor(
            select, arguments: [start.kind, Data(start.key), end.kind, Data(end.key)])
        var scan: Scan = Scan()
        while true {
            let step: Row?? = try self.copy.ifReadable { () throws -> Row? in try rows.next() }
            guard case .some(.some(let row)) = step else {
                if case .some = step { scan.isComplete = true }
                return scan
            }
            let key: RowKey = RowKey(kind: row[0], key: try ShardProjection.bytes(row, 1))
            try insert.execute(arguments: [key.kind, Data(key.key), Data(try ShardProjection.bytes(row, 2))])
            (scan.first, scan.last) = (scan.first ?? key, key)
        }
    }
}
