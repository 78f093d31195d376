import ChatModel
import ClusterModel
import Identity
import Synchronization
import Telemetry

/// Counts requests by route and by sender, to name the cause of an overload. Thread-safe.
package final class RouteMeter: Sendable {
    private struct State {
        var totals: [String: RequestTally.Use] = [:]
        var recent: RequestTally = RequestTally()
    }

    private let metrics: Metrics
    private let state: Mutex<State> = Mutex(State())

    package init(_ metrics: Metrics) {
        self.metrics = metrics
        self.register(Self.otherRoute)
    }

    /// For requests that match no route. Their paths and methods are the client's choice.
    static let otherRoute: String = "other"

    /// - Parameter route: a method and a pattern, or the type of a socket's frame.
    func record(_ route: String, from sender: RequestTally.Sender?, took elapsed: Duration = .zero) {
        let use = RequestTally.Use(requests: 1, time: elapsed)
        let isNew = self.state.withLock { state in
            let known = state.totals.count
            state.totals[route, default: RequestTally.Use()].add(use)
            state.recent.add(route, from: sender, took: elapsed)
            return state.totals.count > known
        }
        if isNew { self.register(route) }
    }

    /// The requests since the last call.
    package func takeRecent() -> RequestTally {
        self.state.withLock { state in
            defer { state.recent = RequestTally() }
            return state.recent
        }
    }

    private func register(_ route: String) {
        let total: @Sendable () -> RequestTally.Use = { [weak self] in
            self?.state.withLock { $0.totals[route] } ?? RequestTally.Use()
        }
        self.metrics.reading(
            "roost_route_requests_total", "HTTP requests by route pattern, and socket requests by type.",
            labels: ["route": route]
        ) { Double(total().requests) }
        self.metrics.reading(
            "roost_route_seconds_total", "Time that HTTP requests took, by route pattern. It includes waiting.",
            labels: ["route": route]
        ) { total().time / .seconds(1) }
    }
}
