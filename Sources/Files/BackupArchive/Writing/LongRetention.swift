import ClusterModel
import JSON

/// Which points stay when they are older than `keep`: the last one of so many days and months, in UTC.
///
/// It never reads the wall clock, and a point that may be the last of its day stays. A point is the last of its day
/// if the next one in the order of writing has another date. With N daily points, it stays until one of these holds:
///
/// - N later days with points have ended. A date counts only when one of its points is older than `keep`, and only if
///   the newest point is not dated before it. A short jump of the clock therefore ends no day.
/// - The next such point is N days old. This bounds the time for a cluster that is idle on most days.
///
/// Months work in the same way, and count as 31 days in the second rule. The points around a step of the clock stay
/// like daily ones, or a reader could take the gap between two monthly points for such a step.
package struct LongRetention: Hashable, Sendable {
    /// A writer's options. Where one is not set, the archive keeps what an earlier writer asked for.
    package struct Request: Sendable {
        package let days: Int?
        package let months: Int?

        package init(days: Int? = nil, months: Int? = nil) {
            self.days = days
            self.months = months
        }
    }

    package var days: Int
    package var months: Int

    private static let millisecondsPerDay: Int64 = 86_400_000

    package init(days: Int = 0, months: Int = 0) {
        self.days = days
        self.months = months
    }

    /// - Parameters:
    ///   - names: all points, in the order of writing.
    ///   - horizon: the index of the first point that stays anyway.
    /// - Returns: those before `horizon` that stay, in the order of writing.
    func points(among names: [PointName], before horizon: Int, ages: PointAges) -> [PointName] {
        let daily = Self.indices(
            among: names, before: horizon, count: self.days,
            oldest: ages.horizon(keep: .seconds(self.days * 86_400)), period: Self.day)
        let monthly = Self.indices(
            among: names, before: horizon, count: self.months,
            oldest: ages.horizon(keep: .seconds(self.months * 31 * 86_400)), period: Self.month)
        return Set(daily + monthly).sorted().map { names[$0] }
    }

    /// A point goes when `count` later periods have ended, or when a later one is older than they can last. The second
    /// rule ends the points of a cluster that is idle on most days, so that deleted text leaves in a known time.
    ///
    /// - Parameter oldest: the newest point that is known to be older than `count` periods.
    private static func indices(
        among names: [PointName], before horizon: Int, count: Int, oldest: PointName?, period: (Timestamp) -> Int64
    ) -> [Int] {
        guard count > 0, let newest = names.last, oldest.map({ $0 < names[horizon] }) ?? true else { return [] }
        let periods = names.prefix(horizon + 2).map { period($0.time) }
        let ends = (0...horizon).filter { $0 == names.count - 1 || periods[$0] != periods[$0 + 1] }
        let candidates = Set(ends + Self.clockSteps(in: names).filter { $0 <= horizon }).sorted()
        let first = oldest.flatMap { oldest in candidates.lastIndex { names[$0] <= oldest } } ?? 0
        // A date counts only once it is as old as `keep`, and only if the clock has not taken it back.
        let present = min(periods[horizon], period(newest.time))
        var later: Set<Int64> = [present]
        var kept: [Int] = []
        for index in candidates[first...].reversed() {
            if index < horizon, later.count(where: { $0 > periods[index] }) <= count { kept.append(index) }
            if periods[index] <= present { later.insert(periods[index]) }
        }
        return kept
    }

    /// The points around each step back of the clock and around its step forward. `Timeline` needs them to tell which
    /// dates are wrong, because the gaps between daily points look like such steps.
    private static func clockSteps(in names: [PointName]) -> [Int] {
        names.indices.dropLast().filter { names[$0 + 1].time <= names[$0].time }.flatMap { top -> [Int] in
            let before = names[..<top].lastIndex { $0.time < names[top + 1].time }
            let after = names[top...].firstIndex { $0.time > names[top].time }
            let pairs: [Int?] = [before, top, after.map { $0 - 1 }]
            return pairs.compactMap { $0 }.flatMap { [$0, $0 + 1] }
        }
    }

    private static func day(_ time: Timestamp) -> Int64 { time.milliseconds / Self.millisecondsPerDay }

    /// As the number YYYYMM.
    private static func month(_ time: Timestamp) -> Int64 {
        CalendarTime(time).text.prefix(7).compactMap(\.wholeNumberValue).reduce(0) { $0 * 10 + Int64($1) }
    }
}
