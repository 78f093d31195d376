import ChatService
import Synchronization
import Telemetry

/// `roost_warnings` shows the last status that this node gathered, so that a scrape never waits for other nodes.
final class WarningMetric: Sendable {
    private let kinds: Mutex<[WarningKind]> = Mutex([])
    private let wasRead: Atomic<Bool> = Atomic(false)

    /// A node that nobody scrapes need not gather a status for this.
    var isWanted: Bool { self.wasRead.load(ordering: .relaxed) }

    func show(_ warnings: [ClusterWarning]) { self.kinds.withLock { $0 = warnings.map(\.kind) } }

    func register() {
        for kind in WarningKind.allCases {
            Metrics.shared.reading(
                "roost_warnings",
                "The warnings of the cluster's status. A node that is scraped updates them once a minute.",
                labels: ["name": kind.rawValue, "severity": kind.severity.rawValue]
            ) {
                self.wasRead.store(true, ordering: .relaxed)
                return Double(self.kinds.withLock { $0.count { $0 == kind } })
            }
        }
    }
}
