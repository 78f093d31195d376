import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel
import HTTPTypes
import Hummingbird
import Identity
import UseCases

// Outgoing webhooks as those who manage them see them. The secret is shown when it is made, and never again.

extension RestService {
    var outgoingHookRoutes: [RestRoute] {
        let path = "/v1/webhooks/outgoing"
        return [
            RestRoute(.post, path, .bearer, doc: .createOutgoingHook) { try await self.createOutgoingHook($0) },
            RestRoute(.get, path, .bearer, doc: .listOutgoingHooks) { try await self.listOutgoingHooks($0) },
            RestRoute(.get, "\(path)/:id", .bearer, doc: .getOutgoingHook) { call in
                let hook = try await self.outgoingHook(call)
                return .json { $0.outgoingHook(hook) }
            },
            RestRoute(.patch, "\(path)/:id", .bearer, doc: .updateOutgoingHook) { call in
                try await self.updateOutgoingHook(call)
            },
            RestRoute(.delete, "\(path)/:id", .bearer, doc: .removeOutgoingHook) { call in
                try await self.perform(RemoveOutgoingHook(try call.pathID(), by: try call.actor))
                return .noContent
            },
            RestRoute(.post, "\(path)/:id/rotate", .bearer, keying: .byCommand, doc: .rotateOutgoingHook) { call in
                try await self.rotateOutgoingHook(call)
            },
            RestRoute(.post, "\(path)/:id/ping", .bearer, keying: .ignored, doc: .pingOutgoingHook) { call in
                try await self.pingOutgoingHook(call)
            },
        ]
    }

    /// For how long posts carry signatures of both secrets after a rotation.
    private static let rotationMilliseconds: Int64 = 86_400_000

    /// One that the caller manages; for everybody else there is none.
    func outgoingHook(_ call: RestCall) async throws -> OutgoingHook {
        let id: HookID = try call.pathID()
        let hooks = try await self.answer(ListOutgoingHooks(viewer: try call.actor))
        guard let hook = hooks.first(where: { $0.id == id }) else { throw Problem(.notFound) }
        return hook
    }

    private func createOutgoingHook(_ call: RestCall) async throws -> RestAnswer {
        let actor = try call.actor
        var fields = FieldReader(try await call.object())
        let url = fields.hookURL(by: self.settings.posts)
        if fields.object["url"] == nil { fields.refuse("url", "is required") }
        let name = fields.optionalString("name", .displayName)
        let events = fields.eventKinds()
        let channels = fields.channelIDs()
        let retries = fields.retrySeconds()
        let postsAnswers = fields.optionalFlag("post_answers")
        if let problem = fields.problem { throw problem }
        let id: HookID = try self.newID(for: call)
        try await self.checkRights(in: channels, of: actor)
        let hook = OutgoingHook(
            id: id, name: name ?? "", url: url ?? "", events: events ?? EventKinds(.messageCreated),
            channels: channels, secret: try self.newSecret("new \(id)", for: call),
            retrySeconds: retries ?? OutgoingHook.usualRetrySeconds, postsAnswers: postsAnswers ?? false,
            createdBy: actor.user, createdAt: self.now())
        if call.isRepetition,
            let known = try await self.answer(ListOutgoingHooks(viewer: actor)).first(where: {
                $0.id == id
            })
        {
            return .json(.created) { $0.outgoingHook(known, showsSecret: true) }
        }
        try await self.performRepeatedly(PutOutgoingHook(hook, by: actor))
        return .json(.created) { $0.outgoingHook(hook, showsSecret: true) }
    }

    private func listOutgoingHooks(_ call: RestCall) async throws -> RestAnswer {
        var hooks = try await self.answer(ListOutgoingHooks(viewer: try call.actor), call.consistency)
        if let text = call.query["channel_id"] {
            guard let channel = ChannelID(text) else { throw Problem(.notFound) }
            let state = try await self.answer(GetChannel(channel, viewer: try call.actor))
            hooks = hooks.filter { $0.channels?.contains(channel) ?? (state.channel.type == .public) }
        }
        let found = hooks
        return .json { writer in
            writer.beginObject()
            writer.key("items")
            writer.beginArray()
            for hook in found { writer.outgoingHook(hook) }
            writer.endArray()
            // A person has a hundred at most, and a workspace a thousand: all of them are one page.
            writer.nullField("next_cursor")
            writer.endObject()
        }
    }

    private func updateOutgoingHook(_ call: RestCall) async throws -> RestAnswer {
        let object = try await call.object()
        var fields = FieldReader(object)
        let url = fields.hookURL(by: self.settings.posts)
        let name = fields.optionalString("name", .displayName)
        let events = fields.eventKinds()
        let channels = fields.channelIDs()
        let retries = fields.retrySeconds()
        let postsAnswers = fields.optionalFlag("post_answers")
        let isEnabled = fields.optionalFlag("enabled")
        if let problem = fields.problem { throw problem }
        if let channels { try await self.checkRights(in: channels, of: try call.actor) }
        let hook = try await self.change(call) { hook in
            if let url { hook.url = url }
            if let name { hook.name = name }
            if let events { hook.events = events }
            if object["channel_ids"] != nil { hook.channels = channels }
            if let retries { hook.retrySeconds = retries }
            if let postsAnswers { hook.postsAnswers = postsAnswers }
            if let isEnabled { hook.pause = isEnabled ? nil : hook.pause ?? "Paused by hand." }
        }
        return .json { $0.outgoingHook(hook) }
    }

    private func rotateOutgoingHook(_ call: RestCall) async throws -> RestAnswer {
        let id: HookID = try call.pathID()
        let secret = try self.newSecret("rotated \(id)", for: call)
        let until = self.now().advanced(byMilliseconds: Self.rotationMilliseconds)
        let hook = try await self.change(call) { hook in
            guard hook.secret != secret else { return }
            hook.replaced = OutgoingHook.ReplacedSecret(hook.secret, until: until)
            hook.secret = secret
        }
        return .json { $0.outgoingHook(hook, showsSecret: true) }
    }

    /// Changes the webhook as it is then, also where somebody else changes it at the same time.
    private func change(_ call: RestCall, _ body: (inout OutgoingHook) -> Void) async throws -> OutgoingHook {
        var triesLeft = 5
        while true {
            let old = try await self.outgoingHook(call)
            var hook = old
            body(&hook)
            guard hook != old else { return old }
            hook.version += 1
            do {
                try await self.performRepeatedly(PutOutgoingHook(hook, by: try call.actor))
                return hook
            } catch let problem as Problem where problem.code == .conflict && triesLeft > 0 {
                triesLeft -= 1
            }
        }
    }

    /// Posts at once, past all queues, and tells what came back.
    private func pingOutgoingHook(_ call: RestCall) async throws -> RestAnswer {
        let hook = try await self.outgoingHook(call)
        guard let posts = self.settings.posts else { throw Problem(.unavailable) }
        let now = self.now()
        let id: HookID = self.actions.newID()
        let outcome = await posts.send(
            OutgoingPost(
                id: "ping_\(id.description.dropFirst(HookID.prefix.utf8.count))", url: hook.url,
                secrets: hook.secrets(at: now), body: HookPayload.ping(of: hook.id, at: now)))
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

    /// A webhook of all public channels is for administrators, which the log checks; one of some channels is for those
    /// who manage each of them.
    private func checkRights(in channels: [ChannelID]?, of actor: Actor) async throws {
        for channel in channels ?? [] { _ = try await self.answer(ListHooks(channel, viewer: actor)) }
    }

    /// The same for every repetition of a request with a key.
    private func newSecret(_ purpose: String, for call: RestCall) throws -> String {
        var halves = (0..<2).map { _ in HookSecret(high: .random(in: .min ... .max), low: .random(in: .min ... .max)) }
        if let key = try call.idempotencyKey() {
            let (secrets, user) = (try self.secrets(), try call.actor.user)
            halves = (0..<2).map { half in
                secrets.derivedID(user: user, idempotencyKey: "\(purpose) \(half) \(key)")
            }
        }
        var writer = ByteWriter()
        for half in halves {
            writer.write(half.high)
            writer.write(half.low)
        }
        return WebhookSecret.text(writer.bytes)
    }
}

extension FieldReader {
    fileprivate mutating func hookURL(by posts: (any OutgoingPosts)?) -> String? {
        guard let url = self.optionalString("url") else { return nil }
        guard url.utf8.count <= FormLimits.urlBytesMax else {
            self.refuse("url", "must have at most \(FormLimits.urlBytesMax) bytes")
            return nil
        }
        if let complaint = posts?.complaint(about: url) {
            self.refuse("url", complaint)
            return nil
        }
        return url
    }

    fileprivate mutating func eventKinds() -> EventKinds? {
        guard let names = self.optionalStrings("events") else { return nil }
        var kinds: EventKinds = []
        for name in names {
            guard let kind = EventKind.named(name) else {
                self.refuse("events", "\"\(name.prefix(bytes: 64))\" is no event")
                return nil
            }
            kinds.insert(EventKinds(kind))
        }
        if kinds.isEmpty { self.refuse("events", "must name at least one event") }
        return kinds
    }

    fileprivate mutating func channelIDs() -> [ChannelID]? {
        guard let texts = self.optionalStrings("channel_ids") else { return nil }
        let channels = Set(texts.compactMap { ChannelID($0) })
        if channels.isEmpty || channels.count > OutgoingHook.channelsMax
            || texts.contains(where: { ChannelID($0) == nil })
        {
            self.refuse("channel_ids", "must have from 1 to \(OutgoingHook.channelsMax) ids of channels")
        }
        return channels.sorted()
    }

    fileprivate mutating func retrySeconds() -> [UInt32]? {
        guard let value = self.object["retry_seconds"], value != .null else { return nil }
        let range = 1...Int64(OutgoingHook.retrySecondsMax)
        let seconds = value.asArray?.compactMap { $0.asInteger.flatMap { range.contains($0) ? UInt32($0) : nil } }
        guard let seconds, seconds.count == value.asArray?.count, seconds.count <= OutgoingHook.retriesMax else {
            self.refuse(
                "retry_seconds",
                "must be a list of at most \(OutgoingHook.retriesMax) integers from 1 to \(range.upperBound)")
            return nil
        }
        return seconds
    }
}

extension JSONWriter {
    fileprivate mutating func outgoingHook(_ hook: OutgoingHook, showsSecret: Bool = false) {
        self.beginObject()
        self.field("id", hook.id)
        self.field("name", hook.name)
        self.field("url", hook.url)
        self.key("events")
        self.beginArray()
        for kind in EventKind.subscribable where hook.events.contains(EventKinds(kind)) {
            self.value(kind.typeName)
        }
        self.endArray()
        self.key("channel_ids")
        if let channels = hook.channels {
            self.beginArray()
            for channel in channels { self.value(channel) }
            self.endArray()
        } else {
            self.null()
        }
        self.key("retry_seconds")
        self.beginArray()
        for seconds in hook.retrySeconds { self.value(seconds) }
        self.endArray()
        self.field("post_answers", hook.postsAnswers)
        self.field("enabled", hook.pause == nil)
        self.field("disabled_reason", hook.pause)
        self.field("created_by", hook.createdBy)
        self.field("created_at", hook.createdAt)
        if showsSecret { self.field("secret", hook.secret) }
        self.endObject()
    }
}
