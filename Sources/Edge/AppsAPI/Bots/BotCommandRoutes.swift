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
import SlackAPI
import SlackApps
import UseCases

/// Commands with a slash: who types one asks a bot, whose sockets hear of it. Nothing is kept on the way.
struct BotCommandRoutes: Sendable {
    let actions: ChatActions
    let interactions: InteractionRoutes

    var routes: [RestRoute] {
        [
            RestRoute(.put, "/v1/bots/:id/commands", .bearer(.write), doc: .putBotCommands) { call in
                let bot: UserID = try call.pathID()
                let request = try BotCommandsRequest(try await call.object())
                try await self.actions.performRepeatedly(PutBotCommands(bot, request.commands, by: try call.actor))
                return .noContent
            },
            RestRoute(.get, "/v1/commands", .bearer(.read), doc: .listCommands) { try await self.listCommands($0) },
            RestRoute(.post, "/v1/commands", .bearer(.write), doc: .invokeCommand) { try await self.invoke($0) },
            RestRoute(.post, "/v1/commands/:id/answer", .bearer(.write), doc: .answerCommand) {
                try await self.answer($0)
            },
        ]
    }

    private func listCommands(_ call: RestCall) async throws -> RestAnswer {
        let bots = try await self.actions.offers(to: try call.actor, call.consistency)
        return .json { writer in
            writer.beginObject()
            writer.key("items")
            writer.beginArray()
            for bot in bots {
                for command in bot.commands {
                    writer.beginObject()
                    writer.field("name", command.name)
                    writer.field("hint", command.hint)
                    writer.field("about", command.about)
                    writer.field("bot_id", bot.id)
                    writer.endObject()
                }
            }
            writer.endArray()
            writer.nullField("next_cursor")
            writer.endObject()
        }
    }

    private func invoke(_ call: RestCall) async throws -> RestAnswer {
        let actor = try call.actor
        let object = try await call.object()
        let request = try InvokeRequest(object)
        let view = try await self.actions.channel(request.channel, viewer: actor)
        guard view.channel.archivedAt == nil else { throw Problem(.channelArchived) }
        let bots = try await self.actions.offers(to: actor)
        guard let bot = bots.first(where: { $0.commands.contains { $0.name == request.command } }) else {
            throw Problem(.notFound, detail: "No bot has the command '/\(request.command)'.")
        }
        let name = try await self.actions.user(bot.id).username
        guard bot.scopes.contains(.write) else {
            throw Problem(conflict: .readOnly, "The bot '\(name)' lacks the scope write, so it cannot respond.")
        }
        if self.actions.chat.directory.accounts.app(bot.id) != nil {
            let run = try await self.interactions.interaction(
                call, with: bot.id, clientID: try ControlRequest.clientID(in: object)
            )
            .run(request, in: view.channel, thread: try await self.thread(of: request, for: actor))
            return Self.invoked(run.id, bot.id, seesChannel: run.botSeesChannel)
        }
        try await self.checkAnswering(bot, named: name, in: request.channel)
        let thread = try await self.thread(of: request, for: actor)
        let id = InvocationTokens(try self.actions.secrets()).token(
            for: InvocationClaim(
                bot: bot.id, user: actor.user, channel: request.channel, thread: thread, at: self.actions.now()))
        let invocation = CommandInvocation(
            id: id, command: request.command, text: request.text, channel: request.channel, user: actor.user)
        try await self.actions.perform(TellUser(bot.id, .commandInvoked(invocation)))
        return Self.invoked(id, bot.id)
    }

    private static func invoked(_ id: String, _ bot: UserID, seesChannel: Bool? = nil) -> RestAnswer {
        .json(.accepted) { writer in
            writer.beginObject()
            writer.field("id", id)
            writer.field("bot_id", bot)
            if let seesChannel { writer.field("bot_sees_channel", seesChannel) }
            writer.endObject()
        }
    }

    private func thread(of request: InvokeRequest, for actor: Principal) async throws -> MessageID? {
        guard let named = request.thread else { return nil }
        // Older nodes would reject the bot's response.
        guard self.actions.chat.directory.registry.activeVersion >= .fourth else { throw Problem(.unsupportedVersion) }
        guard let root = try await self.actions.threadRoot(of: named, for: actor) else {
            throw Problem([FieldError(field: "thread_id", .notMessageOfChannel)])
        }
        return root
    }

    /// Who asks is told at once where no answer could come.
    private func checkAnswering(_ bot: BotRecord, named name: String, in channel: ChannelID) async throws {
        let actor = Principal(user: bot.id, role: .member, session: SessionID(high: 0, low: 0))
        do {
            _ = try await self.actions.channel(channel, viewer: actor)
        } catch let problem as Problem where problem.code == .notFound {
            throw Problem(
                conflict: .notInChannel, "The bot '\(name)' is not in this channel. Add it as a member first.")
        }
        guard await self.actions.chat.presence.states(of: [bot.id]).contains(where: { $0.status != .offline }) else {
            throw Problem(conflict: .notConnected, "The bot '\(name)' is not connected. Try again later.")
        }
    }

    /// In the channel with the bot's own rights there.
    private func answer(_ call: RestCall) async throws -> RestAnswer {
        let actor = try call.actor
        guard let id = call.context.parameters.get("id"),
            let claim = InvocationTokens(try self.actions.secrets()).claim(of: id, at: self.actions.now()),
            claim.bot == actor.user
        else { throw Problem(.notFound) }
        let request = try AnswerRequest(try await call.object())
        if request.isForAll {
            let content = MessageContent(text: request.text, clientID: nil, thread: claim.thread)
            let draft = MessageDraft(channel: claim.channel, content: content)
            let addressed = try await self.actions.messageChanges.addressed(draft, by: actor)
            try await self.actions.postJoining(addressed.command(by: actor, key: try call.idempotencyKey()))
        } else {
            // Both must still see the channel: the response may quote it.
            let asker = try await self.actions.account(claim.user)
            for viewer in [actor, Principal(asker.id, as: asker.role)] {
                _ = try await self.actions.channel(claim.channel, viewer: viewer)
            }
            let answer = CommandAnswer(id: id, text: request.text, channel: claim.channel, bot: actor.user)
            try await self.actions.perform(TellUser(claim.user, .commandAnswered(answer)))
        }
        return .noContent
    }
}
