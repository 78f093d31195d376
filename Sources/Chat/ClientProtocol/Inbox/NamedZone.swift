import ChatModel
import ClusterModel
import Foundation

extension QuietHours {
    /// Zones that the contract lists. Older names of them are taken, too: some browsers still say `Asia/Calcutta`.
    package static let zoneNames = TimeZone.knownTimeZoneIdentifiers.sorted() + ["UTC"]
}

/// A time zone that a client has named, by what this node knows of it now.
struct NamedZone {
    /// So far ahead people's settings follow the zone by themselves.
    private static let yearsAhead = 10

    /// At the moment of asking.
    let offsetMinutes: Int16
    let offsets: ZoneOffsets

    /// - Returns: nil for a name that the tz database does not have.
    init?(_ name: String, now: Timestamp) {
        guard name.utf8.count <= FormLimits.tokenBytesMax, let zone = TimeZone(identifier: name) else { return nil }
        let start = Date(timeIntervalSince1970: Double(now.milliseconds) / 1000)
        let end = start.addingTimeInterval(Double(Self.yearsAhead) * 366 * 86_400)
        var changes: [ZoneOffsets.Change] = []
        var last = start
        while changes.count < ZoneOffsets.changesMax, let next = zone.nextDaylightSavingTimeTransition(after: last),
            next > last, next < end
        {
            let at = Timestamp(milliseconds: Int64((next.timeIntervalSince1970 * 1000).rounded()))
            changes.append(ZoneOffsets.Change(at: at, offsetMinutes: Self.offset(of: zone, at: next)))
            last = next
        }
        self.offsetMinutes = Self.offset(of: zone, at: start)
        self.offsets = ZoneOffsets(name: name, changes: changes)
    }

    private static func offset(of zone: TimeZone, at date: Date) -> Int16 {
        let minutes = Int16(clamping: zone.secondsFromGMT(for: date) / 60)
        return min(max(minutes, QuietHours.offsets.lowerBound), QuietHours.offsets.upperBound)
    }
}
