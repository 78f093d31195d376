import BlockingIO
import ClusterModel
import Foundation

/// `runs` in the data directory. It is replaced as a whole.
///
///     magic "ROOSTRN1" (8) | history | check (u64)
package struct RunHistoryFile: Sendable {
    package struct Unreadable: Error, CustomStringConvertible {
        package let description: String
    }

    package let path: String
    private static let magic = Array("ROOSTRN1".utf8)
    private static let bytesMax = 4 << 20

    package init(dataDirectory: String) { self.path = dataDirectory + "/runs" }

    /// - Returns: nil if there is no file, as in a data directory of an earlier version.
    package func load() throws(Unreadable) -> RunHistory? {
        guard FileManager.default.fileExists(atPath: self.path) else { return nil }
        do {
            let handle = try FileHandle(forReadingFrom: URL(fileURLWithPath: self.path))
            let bytes = [UInt8](try handle.read(upToCount: Self.bytesMax) ?? Data())
            guard bytes.count > 16, bytes.starts(with: Self.magic) else { throw WireError.invalid("header") }
            let body = Array(bytes[8..<bytes.count - 8])
            var tail = ByteReader(bytes, in: bytes.count - 8..<bytes.count)
            guard try tail.read(UInt64.self) == StableHash.of(body) else { throw WireError.invalid("checksum") }
            return try RunHistory(encoded: body)
        } catch {
            throw Unreadable(description: "\(self.path): \(error)")
        }
    }

    package func remove() throws { try FileManager.default.removeItem(atPath: self.path) }

    package func save(_ history: RunHistory) throws(SystemError) {
        let body = history.encoded
        var check = ByteWriter()
        check.write(StableHash.of(body))
        try DurableFile.replace(self.path, with: Self.magic + body + check.bytes)
    }
}
