import ChatModel
import ChatService
import ClientProtocol
import ClusterModel
import JSON
import RouteKit
import UseCases

// The parts of the webhook API that the delivering nodes answer.

extension OutgoingHookRoutes {
    func queues(of views: [OutgoingHookView]) async -> [HookID: WebhookQueue] {
        await self.webhooks?.queues(of: views.filter(\.canSeeQueue).map(\.hook)) ?? [:]
    }

    func pingOutgoingHook(_ call: RestCall) async throws -> RestAnswer {
        let view = try await self.actions.editableOutgoingHook(try call.pathID(), by: try call.actor)
        guard view.isApproved else { throw Problem(.approvalRequired) }
        guard let webhooks = self.webhooks else { throw Problem(.unavailable) }
        let outcome = try await webhooks.ping(view.hook)
        return .json { writer in
            writer.beginObject()
            writer.key("status")
            if let status = outcome.status { writer.value(status) } else { writer.null() }
            writer.field("error", outcome.failure)
            writer.field("duration_ms", outcome.milliseconds)
            writer.field("response", String(decoding: outcome.answer, as: UTF8.self))
            writer.endObject()
        }
    }
}

extension JSONWriter {
    mutating func queue(_ queue: WebhookQueue) {
        self.key("queue")
        self.beginObject()
        self.field("queued", queue.queued)
        self.field("in_flight", queue.inFlight)
        self.field("retrying", queue.retrying)
        self.field("next_retry_at", queue.nextRetry)
        self.field("throttled_until", queue.throttle?.until)
        self.field("throttle_reason", queue.throttle?.reason.name)
        self.field("complete", queue.isComplete)
        self.endObject()
    }
}
