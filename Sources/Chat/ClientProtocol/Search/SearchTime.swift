import ClusterModel
import Foundation
import JSON

/// A bound of a search: a moment, or a whole day on the clock of who asks.
package enum SearchTime: Hashable, Sendable {
    case moment(Timestamp)
    /// Days since 1970.
    case day(Int64)

    private static let millisecondsADay: Int64 = 86_400_000

    /// A time as in RFC 3339, or a day of it.
    package init?(_ text: String) {
        if let time = CalendarTime(text) {
            self = .moment(time.timestamp)
        } else if let midnight = CalendarTime(text + "T00:00:00Z") {
            self = .day(midnight.timestamp.milliseconds / Self.millisecondsADay)
        } else {
            return nil
        }
    }

    /// What is before it is older than this.
    package func begin(in zone: SearchZone) -> Timestamp {
        switch self {
        case .moment(let time): time
        case .day(let day): zone.time(ofLocal: day * Self.millisecondsADay)
        }
    }

    /// What is after it is newer than this: of a day its last millisecond.
    package func end(in zone: SearchZone) -> Timestamp {
        switch self {
        case .moment(let time): time
        case .day(let day): zone.time(ofLocal: (day + 1) * Self.millisecondsADay).advanced(byMilliseconds: -1)
        }
    }
}

/// The clock by which somebody's days begin and end.
package struct SearchZone: Sendable {
    private let zone: TimeZone

    package static let utc = SearchZone(offsetMinutes: 0)

    /// - Returns: nil for a name that the tz database does not have.
    package init?(named name: String) {
        guard (1...64).contains(name.utf8.count), !name.contains("."), let zone = TimeZone(identifier: name) else {
            return nil
        }
        self.zone = zone
    }

    package init(offsetMinutes: Int) {
        self.zone = TimeZone(secondsFromGMT: offsetMinutes * 60) ?? .gmt
    }

    /// - Parameter milliseconds: since 1970, as the clock on the wall counts them.
    func time(ofLocal milliseconds: Int64) -> Timestamp {
        // The offset that holds there is that of a moment near to it, twice: the first may lie behind a change.
        let near = milliseconds - self.offset(at: milliseconds)
        return Timestamp(milliseconds: milliseconds - self.offset(at: near))
    }

    private func offset(at milliseconds: Int64) -> Int64 {
        Int64(self.zone.secondsFromGMT(for: Date(timeIntervalSince1970: Double(milliseconds) / 1000))) * 1000
    }
}
