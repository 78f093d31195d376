import Synchronization

/// Repeats calls to a store that is down, so that an outage does not end a restore of hours.
package final class OutageRetry: Sendable {
    package enum Event: Sendable {
        case began(reason: String)
        case ended
    }

    /// A call still failed at the end of the time limit.
    package struct Timeout: Error, CustomStringConvertible {
        package let description: String
    }

    private let limit: Duration
    private let notify: @Sendable (Event) -> Void
    private let waitingCalls = Mutex(0)

    private static let pauses = Duration.milliseconds(250)...Duration.seconds(5)

    /// - Parameter notify: called once for each outage, however many calls wait.
    package init(limit: Duration, notify: @escaping @Sendable (Event) -> Void) {
        self.limit = limit
        self.notify = notify
    }

    /// - Parameter outage: describes an error that waiting may cure, and returns nil for any other.
    package func run<Value>(
        _ attempt: () async throws -> Value, outage: (any Error) -> String?
    ) async throws -> Value {
        var deadline: ContinuousClock.Instant?
        var hasSucceeded = false
        var pause = Self.pauses.lowerBound
        defer { if deadline != nil, self.countWaiting(-1) == 0, hasSucceeded { self.notify(.ended) } }
        while true {
            do {
                let value = try await attempt()
                hasSucceeded = true
                return value
            } catch {
                try Task.checkCancellation()
                guard let reason = outage(error) else { throw error }
                if let deadline {
                    guard .now < deadline else { throw Timeout(description: reason) }
                } else {
                    deadline = .now + self.limit
                    if self.countWaiting(1) == 1 { self.notify(.began(reason: reason)) }
                }
            }
            try await Task.sleep(for: pause * Double.random(in: 0.5...1))
            pause = min(pause * 2, Self.pauses.upperBound)
        }
    }

    private func countWaiting(_ change: Int) -> Int {
        self.waitingCalls.withLock { count in
            count += change
            return count
        }
    }
}
