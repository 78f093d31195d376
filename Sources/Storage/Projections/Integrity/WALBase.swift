import ClusterModel
import GRDB
import Glibc

/// The applied index that SQLite's WAL builds on.
///
/// SQLite applies a WAL to any database of the same name. On an older one the result has the new mark and lacks the rows in
/// between, all with valid checksums. So each transaction stores the index that it began with in the database header, as the
/// application id. A WAL begins only after a complete checkpoint, so its database has reached the first transaction's index.
enum WALBase {
    private static let walHeaderBytes: UInt64 = 32
    private static let frameHeaderBytes: Int = 24
    private static let applicationIDOffset: Int = 68
    private static let magic: [UInt8] = Array("SQLite format 3\0".utf8)

    static func stamp(_ index: LogIndex, _ db: Database) throws {
        try db.execute(sql: "PRAGMA application_id = \(Int32(clamping: index.rawValue))")
    }

    /// A lower bound. Zero for the WAL of an earlier release.
    static func read(fromWAL path: String) throws(ProjectionError) -> LogIndex {
        let field: Int = Self.frameHeaderBytes + Self.applicationIDOffset
        let frameBytes: UInt64 = UInt64(Self.frameHeaderBytes + PageChecksums.pageBytes)
        return try FileWork.withFile(path, O_RDONLY) { (descriptor: Int32) throws(ProjectionError) -> LogIndex in
            var offset: UInt64 = Self.walHeaderBytes
            while true {
                let frame: [UInt8] = try Self.read(field + 4, at: offset, path, descriptor)
                guard frame.count == field + 4 else { return LogIndex.zero }
                if frame[Self.frameHeaderBytes...].starts(with: Self.magic) {
                    return LogIndex(Self.word(at: field, in: frame))
                }
                // The last frame of a transaction has the database's size.
                guard Self.word(at: 4, in: frame) == 0 else { return LogIndex.zero }
                offset += frameBytes
            }
        }
    }

    /// An error here is the disk's read error, which may pass.
    private static func read(
        _ count: Int, at offset: UInt64, _ path: String, _ descriptor: Int32
    ) throws(ProjectionError) -> [UInt8] {
        do throws(ProjectionError) {
            return try FileWork.read(path, descriptor, at: offset, count: count)
        } catch {
            throw ProjectionError.unreadable(path: path, detail: "the disk reports a read error")
        }
    }

    private static func word(at offset: Int, in bytes: [UInt8]) -> UInt64 {
        var value: UInt64 = 0
        for byte in bytes[offset..<(offset + 4)] { value = (value << 8) | UInt64(byte) }
        return value
    }
}
