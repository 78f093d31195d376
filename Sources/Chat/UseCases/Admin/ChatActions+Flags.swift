import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel

extension ChatActions {
    /// `deleted` deletes the message first. If this is cut off in between, the flag stays open and can be resolved again.
    package func resolveFlag(_ id: FlagID, _ request: ResolveRequest, by actor: Principal) async throws {
        guard let flag = try await self.flag(id, isOpen: true, actor) else {
            // The first resolution stays.
            guard try await self.flag(id, isOpen: false, actor) != nil else { throw Problem(.notFound) }
            return
        }
        if request.action == .deleted {
            try await self.performRepeatedly(DeleteMessage(flag.message, asModerator: true, by: actor, nil))
        }
        do {
            try await self.performRepeatedly(ResolveFlag(id, request.action, note: request.note, by: actor))
        } catch let problem as Problem where problem.code == .notFound {
            // Somebody else was first.
        }
    }

    private func flag(_ id: FlagID, isOpen: Bool, _ actor: Principal) async throws -> FlagRecord? {
        let query = ListFlags(isOpen: isOpen, after: id.predecessor, limit: 1, by: actor)
        let flags = try await self.answer(query)
        return flags.first { $0.id == id }
    }
}

extension FlagID {
    /// The id just before this one, nil before the first: a page after it begins with this one.
    fileprivate var predecessor: FlagID? {
        if self.low > 0 { return FlagID(high: self.high, low: self.low - 1) }
        return self.high > 0 ? FlagID(high: self.high - 1, low: .max) : nil
    }
}
