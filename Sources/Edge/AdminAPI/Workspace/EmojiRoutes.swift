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

/// Names for emoji.
struct EmojiRoutes: Sendable {
    let actions: ChatActions

    var routes: [RestRoute] {
        [
            RestRoute(.get, "/v1/emoji", .bearer(.read), doc: .listEmoji) { try await self.listEmoji($0) },
            RestRoute(.post, "/v1/emoji", .bearer(.manage), doc: .putEmoji) { call in
                let actor = try call.actor
                let request = try EmojiRequest(try await call.object())
                try self.checkName(of: request)
                if let picture = request.picture { try await self.checkPicture(picture, by: actor) }
                let emoji = EmojiRecord(
                    name: request.name, alias: request.alias, createdBy: actor.user, createdAt: self.actions.now())
                let kept = try await self.actions.performRepeatedly(PutEmoji(emoji, by: actor))
                return .json(.created) { $0.emoji(kept) }
            },
            RestRoute(.delete, "/v1/emoji/:name", .bearer(.manage), doc: .deleteEmoji) { call in
                guard let name = call.context.parameters.get("name"), EmojiRequest.isName(name) else {
                    throw Problem(.notFound)
                }
                try await self.actions.performRepeatedly(RemoveEmoji(name: name, by: try call.actor))
                return .noContent
            },
        ]
    }

    /// Everybody loads it from now on, so it has to be one, and nothing bad may be in it.
    private func checkPicture(_ id: FileID, by actor: Principal) async throws {
        func unusable(_ violation: Violation) -> Problem { Problem([FieldError(field: "file_id", violation)]) }
        // People's pictures are in other shards.
        guard id.shard == .directory else {
            throw unusable(.invalidReference("must be a file with the purpose 'emoji'"))
        }
        let file: FileRecord
        do {
            file = try await self.actions.answer(GetFile(id, for: actor))
        } catch let problem as Problem where problem.code == .notFound {
            throw unusable(.notOwnFile)
        }
        guard file.uploader == actor.user else { throw unusable(.notOwnFile) }
        switch file.state {
        case .pending: throw unusable(.invalidReference("must be a file whose upload is complete"))
        case .scanning: throw Problem(.scanning)
        case .infected: throw Problem(.infected)
        case .unscanned: throw Problem.unscannedFile
        case .clean: break
        }
        guard FileHeaders.isPicture(file.contentType) else {
            throw unusable(.invalidReference("must be a PNG, JPEG, GIF, WebP or AVIF image, not \(file.contentType)"))
        }
    }

    private var hasEmojiTable: Bool { self.actions.chat.directory.registry.activeVersion >= .fourth }

    /// The names that reactions follow now. Those that a custom emoji had first are left out.
    private var standardEmoji: [(emoji: String, names: [String])] {
        guard self.hasEmojiTable else { return EmojiSpelling.names }
        let shadowed = Set(EmojiNames(custom: self.actions.chat.directory.emoji).shadowed)
        return EmojiTable.entries.map { ($0.emoji, $0.names.filter { !shadowed.contains($0) }) }
    }

    /// The state machine refuses a standard name too, but cannot say which emoji has it.
    private func checkName(of request: EmojiRequest) throws(Problem) {
        guard self.hasEmojiTable, EmojiNames.shadows(name: request.name, alias: request.alias),
            !self.actions.chat.directory.emoji.contains(where: { $0.name == request.name })
        else { return }
        throw EmojiRequest.nameTaken(by: EmojiNames.standard.resolve(request.name))
    }

    private func listEmoji(_ call: RestCall) async throws -> RestAnswer {
        let actor = try call.actor
        let limit = try call.limit()
        let page = ListPage(name: "emoji", reader: actor.user, cursors: SignedCursors(try self.actions.secrets()))
        let after = try page.position(call.query["cursor"]) { $0 } ?? ""
        let standard = try call.flag("custom_only") ? [] : self.standardEmoji
        let emoji = try await self.actions.answer(ListEmoji(after: after, limit: limit), call.consistency)
        let next = emoji.count == Int(limit) ? emoji.last?.name : nil
        return .json { writer in
            writer.beginObject()
            writer.key("items")
            writer.beginArray()
            for entry in emoji { writer.emoji(entry) }
            writer.endArray()
            writer.field("next_cursor", next.map { page.cursors.cursor(at: $0, list: page.name, reader: page.reader) })
            writer.standardEmoji(standard)
            writer.endObject()
        }
    }
}
