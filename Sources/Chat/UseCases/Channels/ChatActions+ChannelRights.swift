import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel

extension ChatActions {
    /// For work that precedes a post. The actor need not be a member yet.
    package func checkRight(of actor: Principal, toPostIn channel: ChannelID, thread: MessageID?) async throws {
        let view = try await self.channel(channel, viewer: actor.browsing)
        guard view.allows(thread == nil ? .post : .reply, by: actor) else { throw Problem(Refusal.postingRestricted) }
    }

    /// A new channel's posters become its members, and its shard does not know who exists.
    func checkInitial(_ rights: ChannelRightsPatch) async throws {
        try self.requireVersion(for: rights)
        do {
            for poster in rights.posters ?? [] { _ = try await self.candidate(poster) }
        } catch let problem as Problem where problem.code == .notFound || problem.code == .userDeactivated {
            throw Problem([FieldError(field: "poster_ids", .invalidReference("must be active users"))])
        }
    }

    /// Before data version 5 every channel has the defaults, so a client may send those.
    package func requireVersion(for rights: ChannelRightsPatch) throws(Problem) {
        guard self.hasFifthVersion || rights.initial.isDefault else { throw Problem(.unsupportedVersion) }
    }

    func perform(_ update: UpdateChannel, with rights: ChannelRightsPatch) async throws -> ChannelView {
        try self.requireVersion(for: rights)
        guard self.hasFifthVersion, !rights.isEmpty else { return try await self.perform(update) }
        do {
            return try await self.perform(UpdateChannelRights(update, rights))
        } catch let problem as Problem where problem.code == .invalid && rights.posters != nil {
            throw Problem([FieldError(field: "poster_ids", .invalidReference("must be members of the channel"))])
        }
    }
}
