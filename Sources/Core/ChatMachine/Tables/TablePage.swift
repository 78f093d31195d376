import ChatModel
import ClusterModel
import HeapModule

// Sorted tables whose rows lie in all shards. Each shard gives its first rows after a position, and the asking node
// merges them. Nothing is indexed, so an administrator's table costs nothing while nobody looks at it.

/// Where a row stands in a table: by a number or by the first 32 bytes of a text, and then by its id.
package struct TablePosition: Hashable, Sendable, Comparable {
    private var key = SIMD4<UInt64>.zero
    private var id = SIMD2<UInt64>.zero

    init(number: UInt64, _ id: some PrefixedID) {
        self.key[0] = number
        self.id = SIMD2(id.high, id.low)
    }

    /// No time is before all times.
    init(time: Timestamp?, _ id: some PrefixedID) { self.init(number: UInt64(clamping: time?.milliseconds ?? 0), id) }

    /// Ignores the case of ASCII letters. Émile stands among the E's.
    init(text: String, _ id: some PrefixedID) {
        self.init(number: 0, id)
        // Folding is too slow for every row, so only texts that start with a Latin letter with an accent get it.
        if let first = text.utf8.first, (0xC3...0xC5).contains(first) {
            self.fill(AccountFinder.words(of: text).joined(separator: [UInt8(ascii: " ")]))
        } else {
            self.fill(text.utf8)
        }
    }

    private mutating func fill(_ bytes: some Sequence<UInt8>) {
        for (index, byte) in zip(0..<32, bytes) {
            self.key[index / 8] |= UInt64(TableSearch.lowercased(byte)) << UInt64(56 - index % 8 * 8)
        }
    }

    func rowID<ID: PrefixedID>() -> ID { ID(high: self.id[0], low: self.id[1]) }

    package static func < (left: Self, right: Self) -> Bool {
        (left.key[0], left.key[1], left.key[2], left.key[3], left.id[0], left.id[1])
            < (right.key[0], right.key[1], right.key[2], right.key[3], right.id[0], right.id[1])
    }
}

extension TablePosition: Wire, LosslessStringConvertible {
    private var words: [UInt64] { [self.key[0], self.key[1], self.key[2], self.key[3], self.id[0], self.id[1]] }

    private init(words: [UInt64]) {
        self.key = SIMD4(words[..<4])
        self.id = SIMD2(words[4...])
    }

    package func encode(into writer: inout ByteWriter) {
        for word in self.words { writer.write(word) }
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        var words: [UInt64] = []
        for _ in 0..<6 { words.append(try reader.read(UInt64.self)) }
        self.init(words: words)
    }

    /// For cursors.
    package var description: String { self.words.map { String($0, radix: 36) }.joined(separator: ".") }

    package init?(_ description: String) {
        let words = description.split(separator: ".").compactMap { UInt64($0, radix: 36) }
        guard words.count == 6 else { return nil }
        self.init(words: words)
    }
}

/// Which rows of a table are asked for.
package struct TableRange: Hashable, Sendable, Wire {
    package let isDescending: Bool
    package let after: TablePosition?
    package let limit: UInt32

    package init(isDescending: Bool, after: TablePosition?, limit: UInt32) {
        self.isDescending = isDescending
        self.after = after
        self.limit = limit
    }

    func precedes(_ left: TablePosition, _ right: TablePosition) -> Bool {
        self.isDescending ? right < left : left < right
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.isDescending)
        writer.write(self.after)
        writer.write(self.limit)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(isDescending: try reader.read(), after: try reader.readOptional(), limit: try reader.read())
    }
}

/// The first positions of a range, out of any number that are offered in any order.
struct TableSelection {
    private let range: TableRange
    private var kept = Heap<TablePosition>()
    private var hasMore = false

    init(_ range: TableRange) { self.range = range }

    mutating func offer(_ position: TablePosition) {
        if let after = self.range.after, !self.range.precedes(after, position) { return }
        if self.kept.count == ShardMachine.page(self.range.limit) {
            self.hasMore = true
            guard let last = self.range.isDescending ? self.kept.min : self.kept.max,
                self.range.precedes(position, last)
            else { return }
            _ = self.range.isDescending ? self.kept.popMin() : self.kept.popMax()
        }
        self.kept.insert(position)
    }

    func page<Row>(counts: [UInt64], _ row: (TablePosition) -> Row?) -> TablePage<Row> {
        let entries = self.kept.unordered.sorted(by: self.range.precedes).compactMap { position in
            row(position).map { TablePage.Entry(position: position, row: $0) }
        }
        return TablePage(entries: entries, hasMore: self.hasMore, counts: counts)
    }
}

package struct TablePage<Row: Wire & Sendable>: Sendable {
    struct Entry: Sendable {
        let position: TablePosition
        let row: Row
    }

    fileprivate var entries: [Entry] = []
    fileprivate var hasMore = false
    /// Of all rows, also those outside the range. The query says what each number counts.
    fileprivate(set) var counts: [UInt64] = []

    package static var empty: Self { Self() }

    package var rows: [Row] { self.entries.map(\.row) }
    /// nil on the last page.
    package var next: TablePosition? { self.hasMore ? self.entries.last?.position : nil }

    func count(at index: Int) -> UInt64 { index < self.counts.count ? self.counts[index] : 0 }

    /// Adds another shard's page of the same range.
    package mutating func merge(_ other: Self, in range: TableRange) {
        let all = (self.entries + other.entries).sorted { range.precedes($0.position, $1.position) }
        self.entries = Array(all.prefix(ShardMachine.page(range.limit)))
        self.hasMore = self.hasMore || other.hasMore || all.count > self.entries.count
        self.counts = (0..<max(self.counts.count, other.counts.count)).map { self.count(at: $0) &+ other.count(at: $0) }
    }
}

extension TablePage.Entry: Wire {
    func encode(into writer: inout ByteWriter) {
        writer.write(self.position)
        writer.write(self.row)
    }
    init(from reader: inout ByteReader) throws(WireError) {
        self.init(position: try reader.read(), row: try reader.read())
    }
}

extension TablePage: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.entries)
        writer.write(self.hasMore)
        writer.write(numbers: self.counts)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(entries: try reader.readArray(), hasMore: try reader.read(), counts: try reader.readNumbers())
    }
}
