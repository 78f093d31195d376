import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel

extension ChatActions {
    /// For work that precedes a post. The actor need not be a member yet.
    package func checkRight(of actor: Principal, toPostIn channel: ChannelID, thread: MessageID?) async throws {
        try await self.checkRight(of: actor, to: thread == nil ? .post : .reply, in: channel)
    }

    package func checkRight(of actor: Principal, to action: ChannelRights.Action, in channel: ChannelID) async throws {
        let view = try await self.channel(channel, viewer: actor.browsing)
        guard view.allows(action, by: actor) else { throw Problem(Refusal.postingRestricted) }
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
            throw Self.postersAreNoMembers
        }
    }

    /// Refuses what the channel's shard would refuse of a change of settings by someone who also renames the channel.
    func checkConfiguring(_ channel: ChannelID, rights: ChannelRightsPatch, by actor: Principal) async throws {
        let view = try await self.channel(channel, viewer: actor)
        if let refusal = view.access(of: actor).refusal(to: .configure) { throw Problem(refusal) }
        for poster in rights.posters ?? [] {
            guard try await self.member(poster, of: channel, viewer: actor) != nil else {
                throw Self.postersAreNoMembers
            }
        }
    }

    private static var postersAreNoMembers: Problem {
        Problem([FieldError(field: "poster_ids", .invalidReference("must be members of the channel"))])
    }
}
