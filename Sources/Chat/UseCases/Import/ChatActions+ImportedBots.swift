import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel

// A bot that an import has brought can become an app. It keeps its name, its messages, its channels and Slack's ids.

extension ChatActions {
    package func importedBots(after: UserID?, limit: UInt32, viewer: Principal) async throws -> [BotRecord] {
        try self.requireImportedBots(viewer)
        return try await self.answer(ListImportedBots(viewer: viewer, after: after, limit: limit))
    }

    package func adoptImportedBot(_ bot: UserID, scopes: Scopes, by actor: Principal) async throws {
        try self.requireImportedBots(actor)
        do {
            try await self.performRepeatedly(AdoptImportedBot(bot, scopes, by: actor))
        } catch let problem as Problem where problem.code == .notFound {
            throw Problem([FieldError(field: "bot_id", .invalidReference("must be a bot that an import has brought"))])
        } catch let problem as Problem where problem.code == .alreadyExists {
            throw Problem(.alreadyExists, detail: "The bot is active. Add the app with POST /v1/bots/{id}/app.")
        }
    }

    private func requireImportedBots(_ actor: Principal) throws(Problem) {
        guard actor.role == .admin else {
            throw Problem(.forbidden, detail: "Only an administrator can use imported bots.")
        }
        guard self.hasFifthVersion else { throw Problem(.unsupportedVersion) }
    }
}
