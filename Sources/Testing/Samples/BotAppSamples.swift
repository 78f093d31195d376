import ChatMachine
import ChatModel
import ClusterModel

/// Fixed values, so that these samples do not shift the generator for those after them.
enum BotAppSamples {
    static let bot = UserID(high: 1, low: 2)
    static let actor = Principal(user: Self.bot, role: .admin, session: SessionID(high: 1, low: 2))
    static let secrets = AppSecrets(id: 3, botToken: .zero, appToken: .zero, signingSecret: "s")

    static var settings: AppSettings {
        var settings = AppSettings(events: ["e"], requestURL: "u")
        settings.commands = [AppCommand(name: "c", url: "v", escapesText: true)]
        settings.shortcuts = [AppShortcut(callbackID: "i", name: "n", about: "a", isForMessages: true)]
        settings.hasHome = true
        return settings
    }

    static let put = PutBotApp(
        Self.bot, version: 1, Self.settings, secrets: Self.secrets,
        commands: [BotCommand(name: "c", hint: "", about: "")], by: Self.actor)
    static let remove = RemoveBotApp(Self.bot, by: Self.actor)
    static let get = GetBotApp(Self.bot, viewer: Self.actor)

    static var all: [Sample] {
        let app = BotApp(
            bot: Self.bot, settings: Self.settings, secrets: Self.secrets, createdAt: Timestamp(milliseconds: 5))
        return [
            Sample("putBotApp", Self.put), Sample("removeBotApp", Self.remove), Sample("botApp", Self.get),
            Sample("botApp", QueryAnswer.botApp(app)),
        ]
    }
}
