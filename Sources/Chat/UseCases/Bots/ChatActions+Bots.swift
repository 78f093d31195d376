import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel
import Logging

extension ChatActions {
    /// As `createAccount`, for a program: it has no password, so that only its tokens let it in.
    ///
    /// - Parameter id: the same for every repetition of a request, which then finds the bot made.
    package func createBot(
        _ id: UserID, _ request: BotRequest, by actor: Principal, _ logger: Logger
    ) async throws -> BotRecord {
        let name = UniqueName(kind: .user, name: request.username)
        do {
            try await self.checkBotName(request.displayName)
        } catch  where request.displayName.lowercased() == request.username {
            // The username stands in for a display name that was left out.
            throw Problem(.nameTaken, detail: "A person has this name, or one that looks like it.")
        }
        try await self.performRepeatedly(
            ReserveBot(name, id, displayName: request.displayName, request.scopes, by: actor))
        let bot = try await self.bot(id, of: actor)
        let record = UserRecord(
            id: id, username: request.username, displayName: request.displayName, email: nil, role: .member,
            passwordHash: "", createdAt: bot.createdAt)
        _ = try await self.open(record, name, logger)
        return bot
    }

    package func bots(_ query: ListBots, _ consistency: Consistency = .linearizable) async throws -> [BotRecord] {
        // While a cluster is upgraded, the directory's leader may not know the question.
        guard self.chat.directory.registry.activeVersion >= .third else { throw Problem(.unsupportedVersion) }
        return try await self.answer(query, consistency)
    }

    /// - Throws: the 404 of a bot that has ended, or that is another's.
    package func bot(_ id: UserID, of actor: Principal) async throws -> BotRecord {
        guard let bot = try await self.bots(ListBots(viewer: actor, bot: id)).first else { throw Problem(.notFound) }
        return bot
    }

    /// The bots that offer commands.
    package func offers(
        to viewer: Principal, _ consistency: Consistency = .linearizable
    ) async throws -> [BotRecord] {
        guard self.chat.directory.registry.activeVersion >= .third else { throw Problem(.unsupportedVersion) }
        return try await self.chat.answerOrUseCopy(ListOffers(viewer: viewer), consistency: consistency)
    }

    /// Ends the tokens that the bot has. The answer's generation is that of its next one.
    package func renewToken(of id: UserID, by actor: Principal) async throws -> BotRecord {
        let bot = try await self.bot(id, of: actor)
        let owner = try await self.answer(GetAccount(bot.owner))
        if !owner.mayOwnBots {
            guard self.hasFourthVersion || owner.deactivatedAt != nil else {
                throw Problem(
                    .unsupportedVersion,
                    detail: "The bot's owner is a guest. Finalize the cluster's upgrade to take the bot over.")
            }
            try await self.removeIncomingHooks(of: id)
            try await self.cancelScheduledMessages(of: id)
        }
        // From the fourth version on the directory does this itself.
        if !self.hasFourthVersion {
            for hook in try await self.answer(ListOutgoingHooks(viewer: Principal(id, as: .member))) {
                try await self.performRepeatedly(PauseOutgoingHook(hook.id, reason: LostRight.tokenReplaced.reason))
            }
        }
        try await self.performRepeatedly(ChangeBot(id, to: bot.generation + 1, by: actor))
        return try await self.bot(id, of: actor)
    }
}
