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

/// Outgoing webhooks as those who manage them see them. The secret is shown when it is made, and never again.
struct OutgoingHookRoutes: Sendable {
    let actions: ChatActions
    let posts: (any OutgoingPosts)?
    let webhooks: (any WebhookOperations)?

    var routes: [RestRoute] {
        let path = "/v1/webhooks/outgoing"
        return [
            RestRoute(.post, path, .bearer([.read, .manage]), doc: .createOutgoingHook) {
                try await self.createOutgoingHook($0)
            },
            RestRoute(.get, path, .bearer([.read, .manage]), doc: .listOutgoingHooks) {
                try await self.listOutgoingHooks($0)
            },
            RestRoute(.get, "\(path)/:id", .bearer([.read, .manage]), doc: .getOutgoingHook) { call in
                let view = try await self.outgoingHookView(call)
                let queue = await self.queues(of: [view])[view.hook.id]
                return .json { $0.outgoingHook(view, queue: queue) }
            },
            RestRoute(.patch, "\(path)/:id", .bearer([.read, .manage]), doc: .updateOutgoingHook) { call in
                try await self.updateOutgoingHook(call)
            },
            RestRoute(.delete, "\(path)/:id", .bearer(.manage), doc: .removeOutgoingHook) { call in
                try await self.removeOutgoingHook(call)
            },
            RestRoute(
                .post, "\(path)/:id/rotate", .bearer([.read, .manage]), keying: .byCommand, doc: .rotateOutgoingHook
            ) { call in
                try await self.rotateOutgoingHook(call)
            },
            RestRoute(.post, "\(path)/:id/ping", .bearer([.read, .manage]), keying: .ignored, doc: .pingOutgoingHook) {
                call in
                try await self.pingOutgoingHook(call)
            },
        ]
    }

    /// For how long posts carry signatures of both secrets after a rotation.
    private static let rotationMilliseconds: Int64 = 86_400_000

    /// - Throws: 404 unless the caller may edit the webhook.
    func outgoingHook(_ call: RestCall) async throws -> OutgoingHook { try await self.editableHookView(call).hook }

    func editableHookView(_ call: RestCall) async throws -> OutgoingHookView {
        let view = try await self.outgoingHookView(call)
        guard view.canEdit else { throw Problem(.notFound) }
        return view
    }

    private func outgoingHookView(_ call: RestCall) async throws -> OutgoingHookView {
        let id: HookID = try call.pathID()
        guard let view = try await self.actions.outgoingHooks(viewer: try call.actor, where: { $0.id == id }).first
        else { throw Problem(.notFound) }
        return view
    }

    private func createOutgoingHook(_ call: RestCall) async throws -> RestAnswer {
        let actor = try call.actor
        var fields = FieldReader(try await call.object())
        let url = fields.hookURL(by: self.posts)
        if fields.object["url"] == nil { fields.refuse("url", .required) }
        let name = fields.optionalString("name", .displayName)
        let events = fields.eventKinds()
        let channels = fields.channelIDs()
        let retries = fields.retrySeconds()
        let postsAnswers = fields.optionalFlag("post_answers")
        if let problem = fields.problem { throw problem }
        try self.checkScopes(postsAnswers: postsAnswers, of: actor)
        let id: HookID = try self.actions.newID(for: call)
        try await self.checkRights(in: channels, of: actor)
        let hook = OutgoingHook(
            id: id, name: name ?? "", url: url ?? "", events: events ?? EventKinds(.messageCreated),
            channels: channels, secret: try self.newSecret("new \(id)", for: call),
            retrySeconds: retries ?? OutgoingHook.usualRetrySeconds, postsAnswers: postsAnswers ?? false,
            createdBy: actor.user, createdAt: self.actions.now())
        if call.isRepetition,
            let known = try await self.actions.outgoingHooks(viewer: actor, where: { $0.id == id }).first, known.canEdit
        {
            return .json(.created) { $0.outgoingHook(known, showsSecret: true) }
        }
        try await self.actions.performRepeatedly(PutOutgoingHook(hook, by: actor))
        let view = OutgoingHookView(hook, viewer: actor, managedChannels: channels ?? [])
        return .json(.created) { $0.outgoingHook(view, showsSecret: true) }
    }

    private func listOutgoingHooks(_ call: RestCall) async throws -> RestAnswer {
        let actor = try call.actor
        var channel: ChannelRecord?
        if let text = call.query["channel_id"] {
            guard let id = ChannelID(text) else { throw Problem(.notFound) }
            channel = try await self.actions.answer(GetChannel(id, viewer: actor)).channel
        }
        let found = try await self.actions.outgoingHooks(viewer: actor, call.consistency) { hook in
            guard let channel else { return true }
            return hook.channels?.contains(channel.id) ?? (channel.type == .public)
        }
        let queues = await self.queues(of: found)
        return .json { writer in
            writer.beginObject()
            writer.key("items")
            writer.beginArray()
            for view in found { writer.outgoingHook(view, queue: queues[view.hook.id]) }
            writer.endArray()
            // A person has a hundred at most, and a workspace a thousand: all of them are one page.
            writer.nullField("next_cursor")
            writer.endObject()
        }
    }

    private func updateOutgoingHook(_ call: RestCall) async throws -> RestAnswer {
        let object = try await call.object()
        var fields = FieldReader(object)
        let url = fields.hookURL(by: self.posts)
        let name = fields.optionalString("name", .displayName)
        let events = fields.eventKinds()
        let channels = fields.channelIDs()
        let retries = fields.retrySeconds()
        let postsAnswers = fields.optionalFlag("post_answers")
        let isEnabled = fields.optionalFlag("enabled")
        if let problem = fields.problem { throw problem }
        let actor = try call.actor
        try self.checkScopes(postsAnswers: postsAnswers, of: actor)
        if let channels { try await self.checkRights(in: channels, of: actor) }
        let onlyPauses = isEnabled == false && object.members.count == 1
        let canTakeOver = self.actions.chat.directory.registry.activeVersion >= .fourth
        try await self.change(call) { view, hook in
            guard view.canEdit || (onlyPauses && view.canStop) else { throw Problem(.notFound) }
            if let url, url != hook.url {
                hook.url = url
                // Whoever chooses the receiver reads the channels through it, so it must stop with their rights.
                if canTakeOver { hook.createdBy = actor.user }
            }
            if let name { hook.name = name }
            if let events { hook.events = events }
            if object["channel_ids"] != nil { hook.channels = channels }
            if let retries { hook.retrySeconds = retries }
            if let postsAnswers { hook.postsAnswers = postsAnswers }
            if let isEnabled { hook.pause = isEnabled ? nil : hook.pause ?? "Paused by hand." }
            if isEnabled == true, hook.createdBy != actor.user, let lost = view.lostRight {
                throw Problem(.conflict, detail: "\(lost.reason) Give the webhook a new URL, or create another one.")
            }
        }
        let view = try await self.outgoingHookView(call)
        return .json { $0.outgoingHook(view) }
    }

    /// A caller who manages only some of the webhook's channels takes those out of it.
    private func removeOutgoingHook(_ call: RestCall) async throws -> RestAnswer {
        let view = try await self.outgoingHookView(call)
        if view.canStop {
            try await self.actions.perform(RemoveOutgoingHook(view.hook.id, by: view.viewer.managingWebhooks))
        } else {
            try await self.change(call) { view, hook in hook.channels?.removeAll(where: view.managedChannels.contains) }
        }
        return .noContent
    }

    private func rotateOutgoingHook(_ call: RestCall) async throws -> RestAnswer {
        let id: HookID = try call.pathID()
        let secret = try self.newSecret("rotated \(id)", for: call)
        let until = self.actions.now().advanced(byMilliseconds: Self.rotationMilliseconds)
        try await self.change(call) { view, hook in
            guard view.canEdit else { throw Problem(.notFound) }
            guard hook.secret != secret else { return }
            hook.replaced = OutgoingHook.ReplacedSecret(hook.secret, until: until)
            hook.secret = secret
        }
        let view = try await self.editableHookView(call)
        return .json { $0.outgoingHook(view, showsSecret: true) }
    }

    /// Applies `body`, which checks the caller's rights, to the current webhook. Starts again after a concurrent change.
    private func change(_ call: RestCall, _ body: (OutgoingHookView, inout OutgoingHook) throws -> Void) async throws {
        var triesLeft = 5
        while true {
            let view = try await self.outgoingHookView(call)
            var hook = view.hook
            try body(view, &hook)
            guard hook != view.hook else { return }
            hook.version += 1
            do {
                return try await self.actions.performRepeatedly(PutOutgoingHook(hook, by: view.viewer.managingWebhooks))
            } catch let problem as Problem where problem.code == .conflict && triesLeft > 0 {
                triesLeft -= 1
            }
        }
    }

    /// A webhook of all public channels is for administrators, which the log checks; one of some channels is for those
    /// who manage each of them.
    private func checkRights(in channels: [ChannelID]?, of actor: Principal) async throws {
        for channel in channels ?? [] { _ = try await self.actions.answer(ListHooks(channel, viewer: actor)) }
    }

    private func checkScopes(postsAnswers: Bool?, of actor: Principal) throws(Problem) {
        guard postsAnswers == true, let bot = self.actions.bot(actor.user) else { return }
        if let problem = Problem(of: bot.scopes, without: .write) { throw problem }
    }

    /// The same for every repetition of a request with a key.
    private func newSecret(_ purpose: String, for call: RestCall) throws -> String {
        var halves = (0..<2).map { _ in HookSecret(high: .random(in: .min ... .max), low: .random(in: .min ... .max)) }
        if let key = try call.idempotencyKey() {
            let (secrets, user) = (try self.actions.secrets(), try call.actor.user)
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
            self.refuse("url", .tooLong(max: FormLimits.urlBytesMax, .bytes))
            return nil
        }
        if let complaint = posts?.complaint(about: url) {
            self.refuse("url", .refusedURL(complaint))
            return nil
        }
        return url
    }

    fileprivate mutating func eventKinds() -> EventKinds? {
        guard let names = self.optionalStrings("events") else { return nil }
        var kinds: EventKinds = []
        for name in names {
            guard let kind = EventKind.named(name) else {
                self.refuse("events", .notAllowedValue("\"\(name.prefix(bytes: 64))\" is not an event type"))
                return nil
            }
            kinds.insert(EventKinds(kind))
        }
        if kinds.isEmpty { self.refuse("events", .tooFew("event type")) }
        return kinds
    }

    fileprivate mutating func channelIDs() -> [ChannelID]? {
        guard let texts = self.optionalStrings("channel_ids") else { return nil }
        let channels = Set(texts.compactMap { ChannelID($0) })
        if channels.isEmpty || channels.count > OutgoingHook.channelsMax
            || texts.contains(where: { ChannelID($0) == nil })
        {
            self.refuse(
                "channel_ids", .invalidList(1...OutgoingHook.channelsMax, "channel ids", lead: "must have from"))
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
                .invalidList(max: OutgoingHook.retriesMax, "integers from 1 to \(range.upperBound)"))
            return nil
        }
        return seconds
    }
}

extension OutgoingHook {
    /// The URL without its path and query, which often hold the receiver's secret.
    fileprivate var origin: String {
        let parts = self.url.split(maxSplits: 3, omittingEmptySubsequences: false) { "/?#".contains($0) }
        return parts.prefix(3).joined(separator: "/") + "/"
    }
}

extension JSONWriter {
    fileprivate mutating func outgoingHook(
        _ view: OutgoingHookView, queue: WebhookQueue? = nil, showsSecret: Bool = false
    ) {
        let hook = view.hook
        self.beginObject()
        self.field("id", hook.id)
        self.field("name", hook.name)
        self.field("url", hook.isManaged(by: view.viewer) ? hook.url : hook.origin)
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
        self.field("enabled", view.pauseReason == nil)
        self.field("disabled_reason", view.pauseReason)
        self.key("paused_channel_ids")
        self.beginArray()
        for channel in view.pausedChannels { self.value(channel) }
        self.endArray()
        self.field("can_edit", view.canEdit)
        self.field("created_by", hook.createdBy)
        self.field("created_at", hook.createdAt)
        if let queue { self.queue(queue) }
        if showsSecret { self.field("secret", hook.secret) }
        self.endObject()
    }
}
