import ChatMachine
import ChatModel
import ChatService
import ClusterModel
import Logging
import NIOCore

/// One task of the duty: for one webhook, as long as this node leads the shard.
struct HookErrand: Sendable {
    let hook: HookID
    let shard: ShardID
    let life: UInt64
    let router: Router

    var now: Timestamp { self.router.settings.now() }

    /// nil when the replica can not tell now: the next look tries again.
    func events(of channel: ChannelID, after: UInt64, limit: UInt32) async -> GetHookEvents.Answer? {
        let query = GetHookEvents(self.hook, channel, after: after, limit: limit)
        return try? await self.router.answer(query, consistency: .local)
    }

    func onLoop<Value: Sendable>(_ body: @escaping @Sendable (Router) -> Value) async -> Value {
        if self.router.isOnLoop { return body(self.router) }
        return await withCheckedContinuation { continuation in
            self.router.loop.execute { continuation.resume(returning: body(self.router)) }
        }
    }

    func pause(_ reason: String) {
        self.router.perform(PauseOutgoingHook(self.hook, reason: reason)) { result in
            // The next post is answered 410 again.
            if case .failure(let error) = result {
                self.router.logger.warning(
                    "A webhook that is gone was not paused",
                    metadata: ["webhook": "\(self.hook)", "error": "\(error)"])
            }
        }
    }
}

extension HookHearing {
    /// Whether the event is to be posted. Its own messages, which its receiver has answered, are not.
    func concerns(_ event: DurableEvent) -> Bool {
        self.isHeard && self.hook.events.contains(EventKinds(event.body.kind)) && !event.isErased
            && event.actor != self.hook.id.author
    }
}

extension DurableEvent {
    /// A message whose text was deleted before it could be posted.
    var isErased: Bool {
        if case .messageCreated(let content) = self.body { content.text.isEmpty } else { false }
    }
}
