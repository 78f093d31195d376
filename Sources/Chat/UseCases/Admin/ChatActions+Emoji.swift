import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel

extension ChatActions {
    package func putEmoji(_ request: EmojiRequest, by actor: Principal) async throws -> EmojiRecord {
        try self.checkName(of: request)
        if let picture = request.picture { try await self.checkPicture(picture, field: "file_id", by: actor) }
        let emoji = EmojiRecord(name: request.name, alias: request.alias, createdBy: actor.user, createdAt: self.now())
        return try await self.performRepeatedly(PutEmoji(emoji, by: actor))
    }

    /// The state machine refuses a standard name too, but cannot say which emoji has it.
    private func checkName(of request: EmojiRequest) throws(Problem) {
        guard self.hasFourthVersion, EmojiNames.shadows(name: request.name, alias: request.alias),
            !self.chat.directory.emoji.contains(where: { $0.name == request.name })
        else { return }
        throw EmojiRequest.nameTaken(by: EmojiNames.standard.resolve(request.name))
    }

    /// Everybody loads it from now on, so it has to be one, and nothing bad may be in it.
    func checkPicture(_ id: FileID, field: String, by actor: Principal) async throws {
        func unusable(_ violation: Violation) -> Problem { Problem([FieldError(field: field, violation)]) }
        // People's pictures are in other shards.
        guard id.shard == .directory else {
            throw unusable(.invalidReference("must be a file with the purpose 'emoji'"))
        }
        let file: FileRecord
        do {
            file = try await self.answer(GetFile(id, for: actor))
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
        guard PictureTypes.contains(file.contentType) else {
            throw unusable(.invalidReference("must be a PNG, JPEG, GIF, WebP or AVIF image, not \(file.contentType)"))
        }
    }
}
