import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel
import HTTPTypes
import Hummingbird
import JSON
import RouteKit
import UseCases

/// What a person lets be posted later.
struct ScheduledRoutes: Sendable {
    let actions: ChatActions

    var routes: [RestRoute] {
        [
            RestRoute(.get, "/v1/scheduled", .bearer(.read), doc: .listScheduled) { call in
                let query = ListScheduled(try call.actor.user)
                let messages = try await self.actions.answer(query, call.consistency)
                return .json { writer in
                    writer.beginObject()
                    writer.key("items")
                    writer.beginArray()
                    for message in messages { writer.scheduled(message) }
                    writer.endArray()
                    // Twenty at most: all of them are one page.
                    writer.nullField("next_cursor")
                    writer.endObject()
                }
            },
            RestRoute(.post, "/v1/scheduled", .bearer(.write), doc: .schedule) { try await self.schedule($0) },
            RestRoute(
                .patch, "/v1/scheduled/:id", .bearer(.write), traits: .respondsWithStoredData, doc: .changeScheduled
            ) {
                try await self.changeScheduled($0)
            },
            RestRoute(.delete, "/v1/scheduled/:id", .bearer(.write), doc: .cancelScheduled) { call in
                try await self.actions.perform(CancelScheduled(try call.actor.user, try call.pathID()))
                return .noContent
            },
        ]
    }

    /// Whoever may not write to the channel now is told at once; who may not any more then is told by a notification.
    private func schedule(_ call: RestCall) async throws -> RestAnswer {
        let actor = try call.actor
        let id: ScheduledID = try self.actions.newID(for: call)
        // What the first of these requests has made stays made, though the channel may be closed to the author now.
        if call.isRepetition, let known = try await self.scheduled(id, of: actor.user) {
            return .json(.created) { $0.scheduled(known) }
        }
        var fields = FieldReader(try await call.object())
        let draft = MessageDraft(&fields)
        let time = fields.futureTime("send_at", now: self.actions.now(), daysMax: FormLimits.scheduleDaysMax)
        if let problem = fields.problem { throw problem }
        guard let draft, let time else { throw Problem(.invalid) }
        if draft.content.isAlsoInChannel, self.actions.chat.directory.registry.activeVersion < .fourth {
            throw Problem(.unsupportedVersion)
        }
        let view = try await self.actions.channel(draft.channel, viewer: actor)
        guard view.state.member != nil else { throw Problem(.forbidden) }
        var content = try await self.contentForLater(draft, by: actor)
        if !content.files.isEmpty {
            content.files = try await self.postable(content.files, to: draft.channel, by: actor)
            let others = try await self.actions.answer(ListScheduled(actor.user)).filter { $0.id != id }
            guard Set(others.flatMap(\.content.files)).isDisjoint(with: content.files) else {
                throw Problem([
                    FieldError(field: "file_ids", .alreadyUsed("must not be attached to another scheduled message"))
                ])
            }
        }
        let message = ScheduledMessage(
            id: id, channel: draft.channel, content: content, sendAt: time, createdAt: self.actions.now())
        return try await self.schedule(message, by: actor)
    }

    private func contentForLater(_ draft: MessageDraft, by actor: Principal) async throws -> MessageContent {
        var content = try await self.actions.messageChanges.addressed(draft, by: actor, findsOnline: false).content
        // Who is here now is not who will be.
        if case .here = content.broadcast { content.broadcast = nil }
        return content
    }

    /// What the list of scheduled messages tells of them. The log decides once more when the message is sent.
    private func postable(
        _ files: [AttachedFile], to channel: ChannelID, by actor: Principal
    ) async throws -> [AttachedFile] {
        var postable: [AttachedFile] = []
        for file in files {
            do {
                let record = try await self.actions.answer(GetFile(file.id, for: actor))
                guard record.home == .channel(channel), record.uploader == actor.user, record.message == nil,
                    record.state != .pending, record.state != .infected
                else { throw Problem(.notFound) }
                postable.append(record.attached)
            } catch let problem as Problem where problem.code == .notFound {
                throw Problem(ofPost: .refused(.unusableFile))
            }
        }
        return postable
    }

    private func changeScheduled(_ call: RestCall) async throws -> RestAnswer {
        let actor = try call.actor
        let id: ScheduledID = try call.pathID()
        let object = try await call.object()
        var fields = FieldReader(object)
        let isNew = { (object[$0] ?? .null) != .null }
        let text = isNew("text") ? fields.editedText() : nil
        let time =
            isNew("send_at")
            ? fields.futureTime("send_at", now: self.actions.now(), daysMax: FormLimits.scheduleDaysMax) : nil
        if let problem = fields.problem { throw problem }
        guard let known = try await self.scheduled(id, of: actor.user) else { throw Problem(.notFound) }
        var content: MessageContent?
        if let text {
            let draft = MessageDraft(
                channel: known.channel, content: MessageContent(text: text, clientID: nil, thread: nil))
            content = try await self.contentForLater(draft, by: actor)
        }
        let changed = try await self.actions.performRepeatedly(
            ChangeScheduled(actor.user, id, content: content, sendAt: time),
            onInvalid: .outsideOfTime("send_at", daysMax: FormLimits.scheduleDaysMax))
        return .json { $0.scheduled(changed) }
    }

    /// A repetition under the same key finds the first one's message, which may have begun a moment earlier.
    private func schedule(_ message: ScheduledMessage, by actor: Principal) async throws -> RestAnswer {
        do {
            let command = ScheduleMessage(actor.user, message, by: actor)
            let message = try await self.actions.performRepeatedly(
                command, onInvalid: .outsideOfTime("send_at", daysMax: FormLimits.scheduleDaysMax))
            return .json(.created) { $0.scheduled(message) }
        } catch let problem as Problem where problem.code == .alreadyExists {
            guard let known = try await self.scheduled(message.id, of: actor.user) else { throw problem }
            return .json(.created) { $0.scheduled(known) }
        }
    }

    private func scheduled(_ id: ScheduledID, of user: UserID) async throws -> ScheduledMessage? {
        let all = try await self.actions.answer(ListScheduled(user))
        return all.first { $0.id == id }
    }
}
