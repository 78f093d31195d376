import ClusterModel
import Synchronization

/// A cluster's points in the order of writing, with times that rise even where the writer's clock went back.
///
/// After a step back, either the points before it were dated too late, or those after it too early. A misdated point is
/// given the latest time at which it can have been written, so a restore to a time never holds a later state.
struct Timeline: Sendable {
    /// Oldest first.
    let names: [PointName]
    /// One for each name.
    let times: [Timestamp]

    /// A smaller step back is noise. The writer hides it by dating the next point just after the last.
    static let toleranceMilliseconds: Int64 = 5_000

    /// - Parameter now: the reader's clock.
    init(_ names: [PointName], now: Timestamp) {
        self.names = names.sorted()
        let labels = self.names.map(\.time.milliseconds)
        let trusted = Self.trusted(labels, now: now.milliseconds)
        let last = trusted.last ?? 0
        var times = labels.indices.map { $0 > last ? labels[last] + Int64($0 - last) : Int64.max }
        for index in trusted { times[index] = labels[index] }
        for index in (0..<last).reversed() { times[index] = min(times[index], times[index + 1] - 1) }
        self.times = times.map { Timestamp(milliseconds: $0) }
    }

    /// The indices of the labels that a right clock gave, as far as the labels show.
    private static func trusted(_ labels: [Int64], now: Int64) -> [Int] {
        // A point cannot be from the future if a later one is not.
        let present = now + Self.toleranceMilliseconds
        let lastPast = labels.lastIndex { $0 <= present } ?? -1
        var rest = labels.indices.filter { $0 > lastPast || labels[$0] <= present }[...]
        var trusted: [Int] = []
        while let next = rest.first {
            guard let top = trusted.last, labels[next] <= labels[top] else {
                trusted.append(rest.removeFirst())
                continue
            }
            // A clock that was wrong for a while also jumped forward by as much: before the step back, or after it.
            let step = labels[top] - labels[next] - Self.toleranceMilliseconds
            let before = trusted.lastIndex { labels[$0] < labels[next] }
            let after = rest.firstIndex { labels[$0] > labels[top] }
            let jumpBefore = before.map { labels[trusted[$0 + 1]] - labels[trusted[$0]] } ?? .min
            let jumpAfter = after.map { labels[rest[$0]] - labels[rest[$0 - 1]] } ?? .min
            let wasAhead =
                switch (jumpBefore >= step, jumpAfter >= step) {
                case (true, true): jumpBefore <= jumpAfter
                case (true, false): true
                case (false, true): false
                // Without a jump, believe the new clock once it has passed the old one.
                case (false, false): after != nil
                }
            if wasAhead {
                trusted.removeSubrange((before.map { $0 + 1 } ?? 0)...)
            } else {
                rest = rest[(after ?? rest.endIndex)...]
            }
        }
        return trusted
    }
}

/// The last listing of the points. A search through them asks for many of its times, and need not list again for each.
final class RecentTimeline: Sendable {
    let value = Mutex<Timeline?>(nil)
}
