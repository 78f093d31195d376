import ChatModel
import ClusterModel
import Identity

/// The requests of a period by route and by sender, in bounded memory.
package struct RequestTally: Sendable {
    enum Sender: Hashable, Sendable, CustomStringConvertible {
        case user(UserID)
        case address(ClientAddress)

        var description: String {
            switch self {
            case .user(let user): "\(user)"
            case .address(let address): "\(address)"
            }
        }
    }

    struct Use: Sendable {
        var requests: Int = 0
        var time: Duration = .zero

        /// A socket's requests are not timed, so each request counts for at least a millisecond.
        var weight: Duration { self.time + .milliseconds(self.requests) }

        mutating func add(_ other: Use) {
            self.requests += other.requests
            self.time += other.time
        }
    }

    static let sendersMax: Int = 4_096
    private static let namedMax: Int = 3
    /// A longer request, such as an upload, mostly waits for its client.
    private static let timeMax: Duration = .seconds(3)

    private var routes: [String: Use] = [:]
    private(set) var senders: [Sender: Int] = [:]

    var time: Duration { self.routes.values.reduce(.zero) { $0 + $1.time } }

    package var busiestRoutes: String {
        self.routes.sorted { ($0.value.weight, $1.key) > ($1.value.weight, $0.key) }.prefix(Self.namedMax)
            .map { "\($0.key) (\($0.value.requests))" }.joined(separator: ", ")
    }

    package var busiestSenders: String {
        self.senders.sorted { $0.value > $1.value }.prefix(Self.namedMax)
            .map { "\($0.key) (\($0.value))" }.joined(separator: ", ")
    }

    mutating func add(_ route: String, from sender: Sender?, took elapsed: Duration) {
        self.routes[route, default: Use()].add(Use(requests: 1, time: min(elapsed, Self.timeMax)))
        if let sender { self.count(1, for: sender) }
    }

    mutating func add(_ other: RequestTally) {
        for (route, use) in other.routes { self.routes[route, default: Use()].add(use) }
        for (sender, requests) in other.senders { self.count(requests, for: sender) }
    }

    private mutating func count(_ requests: Int, for sender: Sender) {
        self.senders[sender, default: 0] += requests
        guard self.senders.count > Self.sendersMax else { return }
        let median = self.senders.values.sorted()[Self.sendersMax / 2]
        self.senders = self.senders.filter { $0.value > median }
    }
}
