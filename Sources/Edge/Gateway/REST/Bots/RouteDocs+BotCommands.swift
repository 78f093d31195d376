import ChatModel
import ClientProtocol

// What the contract says of commands with a slash.

extension RouteDoc {
    private static let name = Schema.Field("name", .text(pattern: "^[a-z0-9_-]{1,\(BotCommand.nameBytesMax)}$"))

    static let putBotCommands = RouteDoc(
        "putBotCommands", .people, "Replaces the commands that a bot offers; for its owner and itself.",
        [.path("id", .id(UserID.self), "The bot.")],
        body: .json([
            .init(
                "commands",
                .array(
                    .object([
                        name, .optional("hint", .text(bytesMax: BotCommand.hintBytesMax)),
                        .optional("about", .text(bytesMax: BotCommand.aboutBytesMax)),
                    ]), count: 0...BotCommand.countMax))
        ]),
        answers: [.noContent], refusals: [.nameTaken, .quota, .unsupportedVersion])

    static let listCommands = RouteDoc(
        "listCommands", .messages, "The commands of all bots, on one page.", [.consistency],
        answers: [
            .ok(
                .object([
                    .init(
                        "items",
                        .array(
                            .object([
                                name, .init("hint", .text), .init("about", .text), .init("bot_id", .id(UserID.self)),
                            ]))),
                    .init("next_cursor", .null),
                ]))
        ],
        refusals: [.unsupportedVersion])

    static let invokeCommand = RouteDoc(
        "invokeCommand", .messages, "Asks the bot that offers a command.",
        body: .json([
            .init("channel_id", .id(ChannelID.self)),
            .init("text", .described(TextRule.messageText.schema, "The command with its slash, and more for the bot.")),
        ]),
        answers: [
            .json(
                202, .object([.init("id", .text), .init("bot_id", .id(UserID.self))]), "The bot's sockets hear of it.")
        ],
        refusals: [.notFound, .channelArchived, .conflict, .userDeactivated, .unsupportedVersion])

    static let answerCommand = RouteDoc(
        "answerCommand", .messages, "Answers a command, for 30 minutes and as often as the bot likes.",
        [.path("id", .text, "That of `command.invoked`.")],
        body: .json([
            .init("text", TextRule.postedText.schema),
            .optional("in_channel", .described(.bool, "As a message for all; else the asker alone is told.")),
        ]),
        answers: [.noContent], refusals: [.channelArchived, .quota, .userDeactivated, .unsupportedVersion])
}
