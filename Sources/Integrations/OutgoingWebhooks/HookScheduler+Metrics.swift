import ClusterModel
import NIOCore
import Replication
import Routing
import Telemetry

extension HookScheduler {
    func metrics(for router: ShardRouter) -> [Metrics.Reading] {
        let backlog = router.host.hookBacklog
        let age = backlog.oldest.map { max(0, router.now.milliseconds - $0.milliseconds) } ?? 0
        return [
            .init(
                "roost_hook_attempts_delivered_total", "Outgoing webhook requests that got a 2xx response.",
                Double(self.attempts.delivered)),
            .init(
                "roost_hook_attempts_failed_total", "Outgoing webhook requests that failed.",
                Double(self.attempts.failed)),
            .init(
                "roost_hook_receivers_failing", "Webhooks limited to one request at a time after repeated failures.",
                Double(self.failing.count)),
            .init(
                "roost_hook_receivers_rate_limited", "Webhooks paused by a 429 response or a Retry-After header.",
                Double(self.limits.count(at: router.loop.now))),
            .init(
                "roost_hook_retries_waiting", "Events waiting for a retry, in shards that this node leads.",
                Double(backlog.retries)),
            .init(
                "roost_hook_channels_waiting",
                "Channels with unsent events, counted once per webhook, in shards that this node leads.",
                Double(backlog.channels)),
            .init(
                "roost_hook_oldest_seconds", "Age of the oldest undelivered event, in shards that this node leads.",
                Double(age) / 1_000),
        ]
    }
}
