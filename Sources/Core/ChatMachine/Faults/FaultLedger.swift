import ChatModel
import ClusterModel

/// Since when each fault has lasted, and when administrators were last notified of it. It is in the directory, so that
/// neither a restart nor a new leader repeats a notice or begins the wait again.
package struct FaultLedger: Hashable, Sendable {
    package struct Entry: Hashable, Sendable {
        package let key: String
        /// Nil once the fault has ended. The entry then only prevents another notice.
        package var since: Timestamp?
        package var absentSince: Timestamp?
        package var notifiedAt: Timestamp?

        package init(key: String) { self.key = key }
    }

    package static let entriesMax: Int = 512
    static let keyBytesMax: Int = 128

    /// Counts the changes.
    package let version: UInt64
    package let entries: [Entry]

    package init(version: UInt64 = 0, entries: [Entry] = []) {
        self.version = version
        self.entries = entries
    }
}

extension FaultLedger: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.writeVariable(self.version)
        writer.write(self.entries)
    }

    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(version: try reader.readVariable(), entries: try reader.readArray())
    }
}

extension FaultLedger.Entry: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.key)
        writer.write(self.since)
        writer.write(self.absentSince)
        writer.write(self.notifiedAt)
    }

    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(key: try reader.read(String.self, max: FaultLedger.keyBytesMax))
        self.since = try reader.readOptional()
        self.absentSince = try reader.readOptional()
        self.notifiedAt = try reader.readOptional()
    }
}
