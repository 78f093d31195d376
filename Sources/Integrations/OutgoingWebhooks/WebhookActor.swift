import ChatModel
import ChatService
import ClusterActors
import ClusterModel
import Distributed
import Replication
import Routing
import Telemetry

/// Schedules, sends and retries the outgoing webhooks and the apps' events of the shards that this node leads.
///
/// The actor is pinned to the replication loop, where it reads the replicas' queues without locks. The router drives it
/// as a duty, synchronously and without tasks. Other nodes call it through `WebhookClient`.
package distributed actor WebhookActor {
    package typealias ActorSystem = ClusterActorSystem
    private let router: ShardRouter
    private let scheduler: HookScheduler

    /// Creates the node's actor and registers its calls. `system` must pin the kind `.webhook` to the router's loop.
    package static func host(
        on system: ClusterActorSystem, router: ShardRouter, posts: any OutgoingPosts, apps: any AppEventSender,
        readAnswer: @escaping HookAnswerReader
    ) -> WebhookActor {
        system.register(.webhookQueues, on: WebhookActor.self) { try await $0.queues($1) }
        system.register(.webhookPing, on: WebhookActor.self) { try await $0.ping($1) }
        system.register(.webhookRedeliver, on: WebhookActor.self) { try await $0.redeliver($1) }
        system.register(.webhookThrottle, on: WebhookActor.self) { try await $0.throttle($1) }
        let scheduler = HookScheduler(poster: HookPoster(posts: posts, readAnswer: readAnswer), apps: apps) { notice in
            // A notice can be lost, and an older version drops it. That node then gets its own 429.
            for node in router.connectedPeers { _ = system.post(.webhookThrottle, to: node, notice) }
        }
        return system.host(.webhook) { WebhookActor(router: router, scheduler: scheduler, actorSystem: system) }
    }

    private init(router: ShardRouter, scheduler: HookScheduler, actorSystem: ClusterActorSystem) {
        self.actorSystem = actorSystem
        self.router = router
        self.scheduler = scheduler
    }

    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        guard __isLocalActor(self), let executor = actorSystem.executor(for: id) else {
            return buildDefaultDistributedRemoteActorExecutor(self)
        }
        return executor.asUnownedSerialExecutor()
    }

    /// The live state of these webhooks in the shards that this node leads.
    package distributed func queues(_ request: QueuesRequest) -> QueuesReply {
        let shards = self.router.channelShards.filter { self.router.host.isLeader(of: $0) }
        let queues = self.scheduler.liveQueues(of: Set(request.hooks), in: shards, self.router)
        return QueuesReply(shards: shards, queues: request.hooks.map { queues[$0] ?? WebhookQueue() })
    }

    /// Sends a `ping` event from this node, ahead of the queue.
    package distributed func ping(_ request: PingRequest) async -> PingReply {
        if let shard = request.shard {
            guard self.router.channelShards.contains(shard) else { return .notLeader(nil) }
            guard self.router.host.isLeader(of: shard) else { return .notLeader(self.router.host.leader(of: shard)) }
        }
        let outcome = await self.scheduler.poster.ping(request.hook, at: self.router.now)
        self.scheduler.pinged(request.hook, outcome, self.router)
        return .sent(outcome)
    }

    /// Sends a queued redelivery now. Does nothing unless this node leads the event's shard.
    package distributed func redeliver(_ request: RedeliveryRequest) {
        self.scheduler.sendNow(request.event, to: request.hook, self.router)
    }

    /// Applies or lifts a rate limit, as a receiver has told another node.
    package distributed func throttle(_ notice: ThrottleNotice) {
        self.scheduler.apply(notice, self.router)
    }
}

extension WebhookActor: LeaderDuty {
    package nonisolated var ticksBetweenLooks: UInt64 { 5 }

    package nonisolated func look(at shard: ShardID, for router: ShardRouter) {
        self.assumeIsolated { $0.scheduler.serve(shard, router) }
    }

    package nonisolated func hasNews(of shard: ShardID, for router: ShardRouter) {
        self.assumeIsolated { $0.scheduler.hasNews(of: shard, for: router) }
    }

    package nonisolated func leave(_ shard: ShardID) { self.assumeIsolated { $0.scheduler.leave(shard) } }

    package nonisolated func metrics(for router: ShardRouter) -> [Metrics.Reading] {
        self.assumeIsolated { $0.scheduler.metrics(for: router) }
    }
}
