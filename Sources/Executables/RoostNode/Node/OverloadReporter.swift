import Foundation
import Gateway
import Logging
import NIOCore
import Replication
import RouteKit
import Synchronization
import Telemetry

/// Samples the node's load once a second, and reports an overload in the log, the metrics and the status.
final class OverloadReporter: Sendable {
    private struct Totals {
        let at: ContinuousClock.Instant = .now
        let processorTime: Duration = .microseconds(clock())
        var readsRefused: UInt64 = 0
    }

    private let routes: RouteMeter
    private let logger: Logger
    /// Only the second knows of `taskset`.
    private let cores: Int = min(ThreadCounts.machine.cores, ProcessInfo.processInfo.activeProcessorCount)
    private let totals: Mutex<Totals> = Mutex(Totals())
    private let watch: Mutex<OverloadWatch> = Mutex(OverloadWatch())

    init(_ host: ReplicationHost, _ context: NodeContext) {
        self.routes = context.routeMeter
        self.logger = context.logger
        Metrics.shared.reading("roost_overloaded", "1 while the node has more work than it can do.") {
            self.watch.withLock { $0.isOverloaded } ? 1 : 0
        }
        host.loop.scheduleRepeatedTask(initialDelay: .seconds(1), delay: .seconds(1)) { [weak host] task in
            if let host { self.sample(host) } else { task.cancel() }
        }
    }

    /// Nil unless the node is overloaded. Any thread.
    var busiestRoutes: String? {
        let watch = self.watch.withLock { $0 }
        return watch.isOverloaded ? watch.requests.busiestRoutes : nil
    }

    private func sample(_ host: ReplicationHost) {
        let now = Totals(readsRefused: host.readsRefused + PageTurns.refused)
        let before = self.totals.withLock { exchange(&$0, with: now) }
        var sample = OverloadWatch.Sample(length: now.at - before.at, requests: self.routes.takeRecent())
        sample.lacksProcessors = host.lacksProcessors
        sample.processorUse = (now.processorTime - before.processorTime) / (sample.length * self.cores)
        sample.refusedReads = now.readsRefused > before.readsRefused
        switch self.watch.withLock({ [sample] in $0.take(sample) }) {
        case .overloaded?:
            let requests = self.watch.withLock { $0 }.requests
            self.logger.warning(
                "The node is overloaded",
                metadata: ["routes": "\(requests.busiestRoutes)", "senders": "\(requests.busiestSenders)"])
        case .recovered?: self.logger.notice("The node is no longer overloaded")
        case nil: break
        }
    }
}
