import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel
import HTTPTypes
import Hummingbird
import Identity
import JSON
import RouteKit
import UseCases

/// The delivery log of an outgoing webhook. Each shard has that of its own channels.
struct DeliveryRoutes: Sendable {
    let actions: ChatActions
    let webhooks: (any WebhookOperations)?
    let hooks: OutgoingHookRoutes

    var routes: [RestRoute] {
        let path = "/v1/webhooks/outgoing/:id"
        return [
            RestRoute(.get, "\(path)/deliveries", .bearer([.read, .manage]), doc: .listDeliveries) {
                try await self.listDeliveries($0)
            },
            RestRoute(.get, "\(path)/deliveries/:delivery", .bearer([.read, .manage]), doc: .getDelivery) { call in
                try await self.getDelivery(call)
            },
            RestRoute(
                .post, "\(path)/deliveries/:delivery/redeliver", .bearer([.read, .manage]), keying: .ignored,
                doc: .redeliver
            ) { call in
                let event = try call.pathEvent(after: self.restoration)
                let hook = try await self.redeliveringHook(call, in: event.channel)
                let known = try await self.event(event, for: hook)
                try await self.actions.performRepeatedly(
                    RedeliverEvent(event, known.body.kind, to: hook.id, by: try call.actor))
                await self.webhooks?.redeliver(event, to: hook.id)
                return .json(.accepted) { writer in
                    writer.delivery(
                        HookDelivery(event: event, kind: known.body.kind, attempts: [], next: self.actions.now()),
                        after: self.restoration)
                }
            },
            RestRoute(.post, "\(path)/redeliver", .bearer([.read, .manage]), keying: .ignored, doc: .redeliverFailed) {
                call in
                try await self.redeliverFailed(call)
            },
        ]
    }

    private var restoration: Restoration? { self.actions.chat.directory.restoration }

    /// What one request sends again at most.
    private static let redeliveriesMax = 1_000

    /// - Parameter channel: of the event that is to be sent again; nil for a request that names none.
    /// - Throws: 404 unless the webhook covers the channel and the caller manages it; 409 if nothing would be sent.
    private func redeliveringHook(_ call: RestCall, in channel: ChannelID?) async throws -> OutgoingHook {
        let view = try await self.hooks.editableHookView(call)
        if let channel {
            let isCovered =
                view.hook.channels == nil
                ? try await self.actions.channel(channel, viewer: view.viewer).channel.type == .public
                : view.managedChannels.contains(channel)
            guard isCovered else { throw Problem(.notFound) }
        }
        let isPaused = channel.map(view.pausedChannels.contains) ?? false
        if let lost = view.lostRight ?? (isPaused ? .channel : nil) { throw Problem(.conflict, detail: lost.reason) }
        return view.hook
    }

    private func listDeliveries(_ call: RestCall) async throws -> RestAnswer {
        let actor = try call.actor
        let hook = try await self.hooks.outgoingHook(call)
        let limit = try call.limit()
        let state = try call.deliveryState()
        let day = try call.day()
        let names = ["day", "state"].map { call.query[$0] ?? "" }.joined(separator: " ")
        let page = ListPage(
            name: "deliveries \(hook.id) \(names)", reader: actor.user,
            cursors: SignedCursors(try self.actions.secrets()))
        let before = try page.position(call.query["cursor"]) { Int64($0).map { Timestamp(milliseconds: $0) } }
        let found = try await self.deliveries(
            of: hook, before: before ?? day?.upperBound, since: day?.lowerBound, state, limit: limit, actor)
        var shown = Array(found.prefix(Int(limit)))
        // The next page goes on before this time: none of the same may be left out.
        while shown.count < found.count, found[shown.count].at == shown.last?.at { shown.append(found[shown.count]) }
        let next = shown.count < found.count ? shown.last.map { "\($0.at.milliseconds)" } : nil
        let items = try await self.readable(shown, by: actor)
        let restoration = self.restoration
        return .json { writer in page.write(items, next: next, to: &writer) { $0.delivery($1, after: restoration) } }
    }

    /// Newest first, of all shards that may have some; a little more than `limit` shows whether more follow.
    private func deliveries(
        of hook: OutgoingHook, before: Timestamp?, since: Timestamp?, _ state: HookDelivery.State?, limit: UInt32,
        _ actor: Principal
    ) async throws -> [HookDelivery] {
        let shards =
            hook.channels.map { Set($0.map { self.actions.chat.shard(of: $0) }) }
            ?? Set(self.actions.chat.channelShards)
        return try await withThrowingTaskGroup(of: [HookDelivery].self) { tasks in
            for shard in shards {
                tasks.addTask {
                    try await self.actions.answer(
                        ListDeliveries(
                            shard, hook.id, before: before, since: since, state, limit: limit + 32, viewer: actor))
                }
            }
            var all: [HookDelivery] = []
            for try await deliveries in tasks { all += deliveries }
            return all.sorted { ($1.at, $1.event) < ($0.at, $0.event) }
        }
    }

    /// The log keeps the receiver's responses, which may quote messages.
    private func readable(_ deliveries: [HookDelivery], by actor: Principal) async throws -> [HookDelivery] {
        let managed = try await self.actions.managed(deliveries.map(\.event.channel), by: actor)
        return deliveries.filter { managed.contains($0.event.channel) }
    }

    private func getDelivery(_ call: RestCall) async throws -> RestAnswer {
        let hook = try await self.hooks.outgoingHook(call)
        let id = try call.pathEvent(after: self.restoration)
        let log = try await self.actions.answer(
            ListDeliveries(
                self.actions.chat.shard(of: id.channel), hook.id, before: nil, since: nil, nil, limit: 1_000,
                viewer: try call.actor))
        guard let delivery = log.first(where: { $0.event == id }) else { throw Problem(.notFound) }
        // Who has left a private channel reads no more of it here either.
        let channel = try await self.actions.answer(GetChannel(id.channel, viewer: try call.actor)).channel.name
        let event = try await self.event(id, for: hook)
        let account = self.actions.chat.directory.accounts[event.actor]
        return .json { writer in
            writer.delivery(
                delivery, after: self.restoration,
                payload: HookPayload.body(
                    of: event, channelName: channel, actor: account, isBot: self.actions.chat.isBot))
        }
    }

    /// What the webhook was told, if it is there still.
    private func event(_ id: MessageID, for hook: OutgoingHook) async throws -> DurableEvent {
        let query = GetHookEvents(hook.id, id.channel, after: id.seq - 1, limit: 1)
        guard let event = try await self.actions.answer(query).events.first, event.seq == id.seq else {
            throw Problem(.notFound)
        }
        return event
    }

    private func redeliverFailed(_ call: RestCall) async throws -> RestAnswer {
        let actor = try call.actor
        let hook = try await self.redeliveringHook(call, in: nil)
        var fields = FieldReader(try await call.object())
        let since = fields.optionalTime("since")
        if since == nil { fields.refuse("since", .required) }
        let until = fields.optionalTime("until")
        if let problem = fields.problem { throw problem }
        let failed = try await self.deliveries(
            of: hook, before: until, since: since, .failed, limit: UInt32(Self.redeliveriesMax), actor)
        let allowed = try await self.readable(failed, by: actor)
        var seen: Set<MessageID> = []
        // The oldest first, as they happened.
        for delivery in allowed.prefix(Self.redeliveriesMax).reversed() where seen.insert(delivery.event).inserted {
            try await self.actions.performRepeatedly(
                RedeliverEvent(delivery.event, delivery.kind, to: hook.id, by: actor))
        }
        let count = seen.count
        return .json(.accepted) { writer in
            writer.beginObject()
            writer.field("count", count)
            writer.endObject()
        }
    }
}

extension RestCall {
    fileprivate func pathEvent(after restoration: Restoration?) throws(Problem) -> MessageID {
        guard let text = self.context.parameters.get("delivery"),
            let event = HookPayload.event(text, after: restoration)
        else {
            throw Problem(.notFound)
        }
        return event
    }

    func deliveryState() throws(Problem) -> HookDelivery.State? {
        guard let text = self.query["state"] else { return nil }
        guard let state = HookDelivery.State(name: text) else {
            throw Problem([FieldError(field: "state", .notAllowedValue("must be delivered, waiting or failed"))])
        }
        return state
    }

    /// `?day=2026-12-22`, in UTC.
    fileprivate func day() throws(Problem) -> Range<Timestamp>? {
        guard let text = self.query["day"] else { return nil }
        guard text.utf8.count == 10, let start = CalendarTime("\(text)T00:00:00Z")?.timestamp else {
            throw Problem([FieldError(field: "day", .invalidFormat("must be a date such as 2026-01-31"))])
        }
        return start..<start.advanced(byMilliseconds: 86_400_000)
    }
}

extension JSONWriter {
    /// - Parameter payload: JSON.
    fileprivate mutating func delivery(
        _ delivery: HookDelivery, after restoration: Restoration?, payload: [UInt8]? = nil
    ) {
        self.beginObject()
        self.field("id", HookPayload.id(of: delivery.event, after: restoration))
        self.field("type", delivery.kind.typeName)
        self.field("channel_id", delivery.event.channel)
        self.field("seq", delivery.event.seq)
        self.field("at", delivery.at)
        self.field("state", delivery.state.name)
        self.field("next_attempt_at", delivery.next)
        self.attempts(delivery.attempts)
        self.field("response", delivery.answer)
        if let payload {
            self.key("payload")
            self.value(json: payload)
        }
        self.endObject()
    }

    mutating func attempts(_ attempts: [HookAttempt]) {
        self.key("attempts")
        self.beginArray()
        for attempt in attempts {
            self.beginObject()
            self.field("at", attempt.at)
            self.key("status")
            if let status = attempt.status { self.value(status) } else { self.null() }
            self.field("error", attempt.failure)
            self.field("duration_ms", attempt.milliseconds)
            self.endObject()
        }
        self.endArray()
    }
}
