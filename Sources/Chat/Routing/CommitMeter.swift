import ChatModel
import ChatService
import NIOCore
import Telemetry

/// Measures how long this node's commands take, and counts those that the cluster could not commit.
struct CommitMeter {
    private let seconds: Histogram
    private let failures: Counter

    init(_ metrics: Metrics) {
        self.seconds = metrics.histogram(
            "roost_commit_seconds",
            "Time from accepting a write on this node until a majority has stored it and its result is back.")
        self.failures = metrics.counter(
            "roost_commit_failures_total",
            "Writes on this node that failed for lack of a leader or of disk space, by overload or by a timeout.")
    }

    /// A refusal by the shard's rules is a result like any other: the cluster did its job.
    /// `elapsed` is nil for a command that was allowed to wait: its time would look like a slow disk.
    func record(_ result: Result<CommandResult, ServiceError>, after elapsed: TimeAmount?) {
        guard case .success = result else { return self.recordFailure() }
        if let elapsed { self.seconds.record(nanoseconds: UInt64(clamping: elapsed.nanoseconds)) }
    }

    func recordFailure() { self.failures.increment() }
}
