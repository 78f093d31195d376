import ChatModel
import ChatService
import ClusterActors
import ClusterModel
import Distributed
import Logging
import Routing

/// Calls the `WebhookActor` of the nodes that deliver a webhook. A peer that runs an older version has no such actor, so
/// each call has a fallback.
package struct WebhookClient: WebhookOperations {
    private let router: ShardRouter
    private let system: ClusterActorSystem

    private static let timeout = Duration.seconds(1)
    /// Longer than the 10 s that a receiver has, so that the caller gets the ping's own result.
    private static let pingTimeout = Duration.seconds(15)

    package init(router: ShardRouter, system: ClusterActorSystem) {
        self.router = router
        self.system = system
    }

    package func queues(of hooks: [OutgoingHook]) async -> [HookID: WebhookQueue] {
        guard !hooks.isEmpty else { return [:] }
        let request = QueuesRequest(hooks: hooks.map(\.id))
        let replies = await withTaskGroup(of: QueuesReply?.self) { tasks in
            for node in [self.router.nodeID] + self.router.connectedPeers {
                // A missing reply shows as `isComplete == false`.
                tasks.addTask { try? await self.call(node) { try await $0.queues(request) } }
            }
            var replies: [QueuesReply] = []
            for await case let reply? in tasks where reply.queues.count == hooks.count { replies.append(reply) }
            return replies
        }
        let reported = Self.settledShards(in: replies)
        var queues: [HookID: WebhookQueue] = [:]
        for (index, hook) in hooks.enumerated() {
            var queue = WebhookQueue()
            for reply in replies { queue.add(reply.queues[index]) }
            queue.isComplete = reported.isSuperset(of: self.shards(of: hook))
            // No retry goes out before a throttle ends.
            if let due = queue.nextRetry, let throttle = queue.throttle { queue.nextRetry = max(due, throttle.until) }
            queues[hook.id] = queue
        }
        return queues
    }

    /// The shards that exactly one node reports. While leadership moves, two nodes may both count a shard's events.
    static func settledShards(in replies: [QueuesReply]) -> Set<ShardID> {
        Set(Dictionary(grouping: replies.flatMap(\.shards)) { $0 }.filter { $0.value.count == 1 }.keys)
    }

    package func ping(_ hook: OutgoingHook) async throws(ServiceError) -> PostOutcome {
        let shard = self.shards(of: hook).first
        var leader: NodeID?
        if let shard { leader = await self.router.leader(of: shard) }
        // The first node may be only a member of the shard's group, which names the leader.
        for _ in 0..<2 {
            guard let node = leader else { break }
            do {
                switch try await self.ping(PingRequest(hook: hook, shard: shard), at: node) {
                case .sent(let outcome): return outcome
                case .notLeader(let hint): leader = hint
                }
            } catch CallError.deadlineExceeded {
                throw .outcomeUnknown
            } catch {
                self.log("Sending a webhook ping from this node instead of the shard's leader", node, error)
                break
            }
        }
        let reply = try? await self.ping(PingRequest(hook: hook, shard: nil), at: self.router.nodeID)
        // The local actor is gone only during shutdown.
        guard case .sent(let outcome)? = reply else { throw .unavailable(retryAfterSeconds: 1) }
        return outcome
    }

    package func redeliver(_ event: MessageID, to hook: HookID) async {
        guard let leader = await self.router.leader(of: self.router.shard(of: event.channel)) else { return }
        do {
            try await self.call(leader) { try await $0.redeliver(RedeliveryRequest(hook: hook, event: event)) }
        } catch {
            self.log("Webhook redelivery stays queued: the shard's leader did not take the call", leader, error)
        }
    }

    private func shards(of hook: OutgoingHook) -> [ShardID] {
        hook.channels?.map { self.router.shard(of: $0) } ?? self.router.channelShards
    }

    private func ping(_ request: PingRequest, at node: NodeID) async throws -> PingReply {
        try await self.call(node, within: Self.pingTimeout) { try await $0.ping(request) }
    }

    private func call<Reply: Sendable>(
        _ node: NodeID, within timeout: Duration = Self.timeout, _ body: (WebhookActor) async throws -> Reply
    ) async throws -> Reply {
        let actor = try self.system.reference(to: WebhookActor.self, at: ActorAddress(node: node, kind: .webhook))
        return try await CallOptions.$timeout.withValue(timeout) { try await body(actor) }
    }

    private func log(_ message: Logger.Message, _ node: NodeID, _ error: any Error) {
        self.router.logger.info(message, metadata: ["member": "\(node.short)", "error": "\(error)"])
    }
}
