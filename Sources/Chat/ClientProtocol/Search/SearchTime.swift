import ClusterModel
import Foundation
import JSON

/// A time in a search: a moment, or whole days on the clock of who asks.
package enum SearchTime: Hashable, Sendable {
    package enum Unit: Sendable { case day, week, month, year }

    case moment(Timestamp)
    /// A year, a month or a day. Without a year, it is the latest one that has begun.
    case date(year: Int64?, month: Int64?, day: Int64?)
    /// The latest such day. Monday is 1.
    case weekday(Int64, excludesToday: Bool)
    /// The current one is 0. Weeks begin on Monday.
    case ago(Int64, Unit)

    private static let millisecondsADay: Int64 = 86_400_000

    /// A time as in RFC 3339, or a day of it.
    package init?(_ text: String) {
        if let time = CalendarTime(text) {
            self = .moment(time.timestamp)
        } else if let midnight = CalendarTime(text + "T00:00:00Z") {
            let (year, month, day) = Self.date(of: midnight.timestamp)
            self = .date(year: year, month: month, day: day)
        } else {
            return nil
        }
    }

    /// False for a date such as 30 February.
    var exists: Bool {
        guard case .date(let year, let month, let day) = self else { return true }
        let (first, next) = (Self.day(year ?? 2000, month ?? 1), Self.day(year ?? 2000, (month ?? 1) + 1))
        return (1...12).contains(month ?? 1) && (1...next - first).contains(day ?? 1)
    }

    /// Its first and its last millisecond.
    package func span(in zone: SearchZone, now: Timestamp) -> ClosedRange<Int64> {
        if case .moment(let time) = self { return time.milliseconds...time.milliseconds }
        let days = self.days(at: zone.local(now))
        let first = zone.time(ofLocal: days.lowerBound * Self.millisecondsADay).milliseconds
        // A zone that moves across the date line skips a day.
        return first...max(first, zone.time(ofLocal: days.upperBound * Self.millisecondsADay).milliseconds - 1)
    }

    /// As days since 1970.
    private func days(at local: Timestamp) -> Range<Int64> {
        let now = Self.date(of: local)
        let today = Self.day(now.year, now.month) + now.day - 1
        // 1 January 1970 was a Thursday.
        let monday = today - (today + 3) % 7
        func one(_ day: Int64) -> Range<Int64> { day..<day + 1 }
        func months(_ year: Int64, _ month: Int64, _ count: Int64) -> Range<Int64> {
            Self.day(year, month)..<Self.day(year, month + count)
        }
        switch self {
        case .moment: return one(today)
        case .ago(let count, .day): return one(today - count)
        case .ago(let count, .week): return monday - 7 * count..<monday - 7 * count + 7
        case .ago(let count, .month): return months(now.year, now.month - count, 1)
        case .ago(let count, .year): return months(now.year - count, 1, 12)
        case .weekday(let number, let excludesToday):
            let day = monday + number - 1
            return one(day > today || (day == today && excludesToday) ? day - 7 : day)
        case .date(let year, nil, _): return months(year ?? now.year, 1, 12)
        case .date(let year, let month?, let day):
            let hasBegun = (month, day ?? 1) <= (now.month, now.day)
            let latest = hasBegun ? now.year : now.year - 1
            // 29 February can be eight years ago.
            let year =
                year ?? (latest - 8...latest).last { Self.date(year: $0, month: month, day: day).exists } ?? latest
            return day.map { one(Self.day(year, month) + $0 - 1) } ?? months(year, month, 1)
        }
    }

    private static func date(of time: Timestamp) -> (year: Int64, month: Int64, day: Int64) {
        let numbers = CalendarTime(time).text.prefix(10).split(separator: "-").compactMap { Int64($0) }
        return (numbers[0], numbers[1], numbers[2])
    }

    /// The month's first day, in days since 1970. The month may lie outside 1 to 12.
    private static func day(_ year: Int64, _ month: Int64) -> Int64 {
        // Counted from March, so that a leap day ends its year, and from 400 years earlier, so that nothing is negative.
        let months = (year + 400) * 12 + month - 3
        let years = months / 12
        return years * 365 + years / 4 - years / 100 + years / 400 + (153 * (months % 12) + 2) / 5 - 719_468 - 146_097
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

    /// The time on the wall, as if it were UTC.
    func local(_ time: Timestamp) -> Timestamp { time.advanced(byMilliseconds: self.offset(at: time.milliseconds)) }

    private func offset(at milliseconds: Int64) -> Int64 {
        Int64(self.zone.secondsFromGMT(for: Date(timeIntervalSince1970: Double(milliseconds) / 1000))) * 1000
    }
}
