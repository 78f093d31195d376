import ChatMachine
import ChatModel
import ClusterModel

/// A page of a table that all shards hold a part of.
package struct MergedTable<Row: Wire & Sendable>: Sendable {
    /// Gives the pages of those shards that are available.
    package typealias Reader = ([ShardID], TableRange) async throws -> [ShardID: TablePage<Row>]

    package let page: TablePage<Row>
    /// False if a shard was unavailable. Its rows are then missing from the page and from the counts.
    package let isComplete: Bool

    package init(_ range: TableRange, of shards: [ShardID], _ read: Reader) async throws {
        // Rows are spread evenly, so twice a shard's share of the page is nearly always enough.
        let limit = min(range.limit, range.limit * 2 / UInt32(max(1, shards.count)) + 8)
        let share = TableRange(isDescending: range.isDescending, after: range.after, limit: limit)
        // A shard looks at all its rows on the replication loop. Asking in rounds lets messages pass in between.
        let roundSize = max(2, shards.count / 16)
        var parts: [ShardID: TablePage<Row>] = [:]
        func ask(_ shards: [ShardID], for asked: TableRange) async throws -> TablePage<Row> {
            for start in stride(from: 0, to: shards.count, by: roundSize) {
                try Task.checkCancellation()
                let round = Array(shards[start...].prefix(roundSize))
                let pages = try await read(round, asked)
                for shard in round { parts[shard] = pages[shard] }
            }
            return parts.sorted { $0.key < $1.key }.reduce(into: .empty) { $0.merge($1.value, in: range) }
        }

        let page = try await ask(shards, for: share)
        let end = page.rows.count == Int(range.limit) ? page.next : nil
        let exhausted = shards.filter { shard in
            guard let last = parts[shard]?.next else { return false }
            return end.map { range.isDescending ? last > $0 : last < $0 } ?? true
        }
        self.page = exhausted.isEmpty ? page : try await ask(exhausted, for: range)
        self.isComplete = parts.count == shards.count
    }
}
