import ChatMachine
import ChatModel
import ChatService
import ClusterModel
import NIOCore
import Replication
import Routing

extension HookScheduler {
    /// Combines the replicated queues of `shards` with what only this node knows: requests in flight, progress that is not
    /// yet in the log, and throttles.
    func liveQueues(of hooks: Set<HookID>, in shards: [ShardID], _ router: ShardRouter) -> [HookID: WebhookQueue] {
        var live: [HookID: WebhookQueue] = [:]
        for shard in shards {
            for queue in router.host.hookQueues(of: shard) where hooks.contains(queue.hook.id) {
                var part = WebhookQueue()
                for lane in queue.lanes {
                    let next = self.next(in: lane, of: queue.hook.id, shard)
                    let head = router.host.head(of: lane.channel, in: shard)
                    if next <= head { part.queued += head - next + 1 }
                }
                part.retrying = UInt64(queue.repeats.count)
                part.nextRetry = queue.repeats.lazy.map(\.due).min()
                part.throttle = self.throttle(of: queue.hook, router)
                live[queue.hook.id, default: WebhookQueue()].add(part)
            }
        }
        // A request can outlast the leadership that started it.
        for (hook, count) in self.open where hooks.contains(hook) {
            live[hook, default: WebhookQueue()].inFlight = UInt64(count)
        }
        return live
    }

    private func throttle(of hook: OutgoingHook, _ router: ShardRouter) -> WebhookQueue.Throttle? {
        let now = router.loop.now
        let limit = self.limits.end(for: hook, at: now)
        guard let end = limit ?? self.failing.pauseEnd(of: hook.id, at: now) else { return nil }
        return WebhookQueue.Throttle(
            until: router.now.advanced(byMilliseconds: (end - now).nanoseconds / 1_000_000),
            reason: limit == nil ? .failures : .rateLimited)
    }
}
