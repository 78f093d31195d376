import ClusterModel
import Projections

/// A base of one shard and the segments of log entries that follow it.
package struct Chain: Hashable, Sendable {
    package let shard: ShardID
    let id: ChainID
    /// In force at the base's index. The SQLite file does not hold it.
    package let incarnation: GroupIncarnation
    package let baseIndex: LogIndex
    /// The length of the base's SQLite file.
    package let baseBytes: UInt64
    /// The last archived entry; `baseIndex` if there is none.
    package internal(set) var lastIndex: LogIndex
    /// The term of that entry, by which a writer can tell that a log still continues this chain. Zero if there is none.
    package internal(set) var lastTerm = Term.zero
    /// The id of the last segment; 0 if there is none.
    var head: UInt64 = 0
    /// The bytes of all segments, each counted as at least `segmentWeightMin`.
    package internal(set) var weight: UInt64 = 0

    /// A restore pays a request for each segment, however small it is.
    static let segmentWeightMin: UInt64 = 16 << 10
    /// A small base is not replaced for every few segments.
    private static let weightMin: UInt64 = 4 << 20

    package var createdAt: Timestamp { self.id.time }

    package func contains(_ index: LogIndex) -> Bool { self.baseIndex <= index && index <= self.lastIndex }

    /// Whether the entries outweigh the base, or the chain is so old that it would keep erased text for too long.
    ///
    /// Check this on an idle cluster too, and write a point after the new base. Erased text is then gone after twice
    /// `keep`. The last eighth of `keep` is the time for the new base and for the next expiry.
    ///
    /// - Parameter measuredAge: if this process began the chain. Otherwise a chain from the future may be of any age.
    func needsNewBase(at now: Timestamp, keep: Duration, measuredAge: Duration? = nil) -> Bool {
        guard self.lastIndex > self.baseIndex else { return false }
        let (age, ageMax) = (now.milliseconds - self.createdAt.milliseconds, keep.wholeMilliseconds / 8 * 7)
        return self.weight > max(self.baseBytes, Self.weightMin) || age >= ageMax
            || measuredAge.map { $0.wholeMilliseconds >= ageMax } ?? (age < -ArchiveHealth.futureToleranceMilliseconds)
    }
}

/// Orders a shard's chains by age. The random part separates the chains of two writers.
struct ChainID: Hashable, Sendable, Comparable, CustomStringConvertible {
    let time: Timestamp
    let random: UInt32

    var description: String {
        ObjectNames.decimal(self.time) + Hexadecimal.text(UInt64(self.random)).suffix(8)
    }

    static func < (left: ChainID, right: ChainID) -> Bool { (left.time, left.random) < (right.time, right.random) }
}

/// Describes a base. It is written after the base's pieces.
package struct ArchivedBase: Hashable, Sendable {
    package let file: SnapshotFile
    package let incarnation: GroupIncarnation
    let pieceCount: UInt32
}

extension Chain: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.shard)
        writer.write(self.id.time)
        writer.write(self.id.random)
        writer.write(self.head)
        writer.write(self.incarnation)
        for number in [
            self.baseIndex.rawValue, self.baseBytes, self.lastIndex.rawValue, self.lastTerm.rawValue, self.weight,
        ] {
            writer.writeVariable(number)
        }
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.shard = try reader.read()
        self.id = ChainID(time: try reader.read(), random: try reader.read())
        self.head = try reader.read()
        self.incarnation = try reader.read()
        self.baseIndex = LogIndex(try reader.readVariable())
        self.baseBytes = try reader.readVariable()
        self.lastIndex = LogIndex(try reader.readVariable())
        self.lastTerm = Term(try reader.readVariable())
        self.weight = try reader.readVariable()
    }
}

extension Chain {
    init(shard: ShardID, id: ChainID, base: SnapshotFile, incarnation: GroupIncarnation) {
        self.incarnation = incarnation
        self.shard = shard
        self.id = id
        self.baseIndex = base.appliedIndex
        self.baseBytes = base.bytes
        self.lastIndex = base.appliedIndex
    }
}

extension ArchivedBase: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.file)
        writer.write(self.incarnation)
        writer.write(self.pieceCount)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(file: try reader.read(), incarnation: try reader.read(), pieceCount: try reader.read())
    }
}

extension Duration {
    var wholeMilliseconds: Int64 { Int64(clamping: self.attoseconds / 1_000_000_000_000_000) }
}
