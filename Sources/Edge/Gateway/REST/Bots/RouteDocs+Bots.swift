import ChatModel
import ClientProtocol

// What the contract says of bots.

extension RouteDoc {
    private static let bot = Parameter.path("id", .id(UserID.self), "The bot.")
    private static let scopes = Schema.array(.choice(Scopes.ofBots.names))
    private static let botFields: [Schema.Field] = [.init("user", .ref(.user)), .init("scopes", scopes)]
    private static let newBot = Schema.object(
        botFields + [.init("token", .described(.text, "Shown this once. It does not expire."))])

    static let createBot = RouteDoc(
        "createBot", .people, "Makes an account for a program.",
        body: .json([
            .init("username", TextRule.newUsername), .optional("display_name", TextRule.displayName.schema),
            .optional(
                "scopes",
                .described(
                    .array(.choice(Scopes.ofBots.names), count: 1...16),
                    "What its tokens are good for; `read` and `write` when absent.")),
        ]),
        answers: [.created(newBot)],
        refusals: [.forbidden, .quota, .nameTaken, .alreadyExists, .aborted, .unsupportedVersion])

    static let listBots = RouteDoc(
        "listBots", .people, "The caller's bots; everybody's for administrators.", Parameter.page,
        answers: [
            .ok(
                .object([
                    .init("items", .array(.object(botFields))),
                    .init("next_cursor", .nullable(.text)),
                ]))
        ],
        refusals: [.forbidden, .unsupportedVersion])

    static let renewBotToken = RouteDoc(
        "renewBotToken", .people, "Gives a bot another token; those before it end at once.", [bot],
        answers: [.ok(newBot, "The new token.")],
        refusals: [.forbidden, .conflict, .userDeactivated, .unsupportedVersion])

    static let endBot = RouteDoc(
        "endBot", .people, "Ends a bot's tokens and deactivates its account.", [bot], answers: [.noContent],
        refusals: [.forbidden, .unsupportedVersion])
}
