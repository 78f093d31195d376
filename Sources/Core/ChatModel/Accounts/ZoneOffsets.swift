import ClusterModel

/// A time zone, and how its offset from UTC changes in the years to come.
///
/// Whoever writes settings looks the changes up. The log holds them, since its rules must not depend on what a node knows of
/// the world's time zones.
package struct ZoneOffsets: Hashable, Sendable {
    package struct Change: Hashable, Sendable {
        package let at: Timestamp
        package let offsetMinutes: Int16

        package init(at: Timestamp, offsetMinutes: Int16) {
            self.at = at
            self.offsetMinutes = offsetMinutes
        }
    }

    /// As in the tz database: `Europe/Berlin`.
    package let name: String
    /// Ascending; at most `changesMax`.
    package let changes: [Change]

    package static let changesMax = 64

    package init(name: String, changes: [Change]) {
        self.name = name
        self.changes = changes
    }

    /// The offset at `time`; nil before the first change.
    package func offsetMinutes(at time: Timestamp) -> Int16? {
        self.changes.last { $0.at <= time }?.offsetMinutes
    }

    package var isWellFormed: Bool {
        self.name.fits(1...FormLimits.tokenBytesMax) && self.changes.count <= Self.changesMax
            && zip(self.changes, self.changes.dropFirst()).allSatisfy { $0.at < $1.at }
            && self.changes.allSatisfy { QuietHours.offsets.contains($0.offsetMinutes) }
    }
}

extension ZoneOffsets: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.name)
        writer.write(self.changes)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(
            name: try reader.read(String.self, max: WireLimits.name), changes: try reader.readArray(bytesEach: 10))
    }
}

extension ZoneOffsets.Change: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.at)
        writer.write(self.offsetMinutes)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(at: try reader.read(), offsetMinutes: try reader.read())
    }
}
