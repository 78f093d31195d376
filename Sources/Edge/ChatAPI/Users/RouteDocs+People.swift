import ChatModel
import ClientProtocol
import RouteKit

// What the contract says of `UserRoutes`, `ProfileRoutes`, `PresenceRoutes` and the finding of people.

extension RouteDoc {
    static let getOwnUser = RouteDoc(
        "getOwnUser", .people, "Get your own user record.", [.consistency], answers: [.ok(.ref(.user))])

    static let getUser = RouteDoc(
        "getUser", .people, "Get a user.", [.user, .consistency], answers: [.ok(.ref(.user))],
        details: .init(subject: "user"))

    static let changeOwnUser = RouteDoc(
        "changeOwnUser", .people, "Update your profile. Omitted fields are unchanged; null clears an optional field.",
        body: .json([
            .init("display_name", TextRule.displayName.schema, isRequired: false),
            .optional("email", TextRule.emailAddress.schema),
            .optional("title", Self.line(lengthMax: ProfileDetailsPatch.titleCharactersMax)),
            .optional("time_zone", .described(.choice(QuietHours.zoneNames), "A name from the tz database.")),
            .optional("status_text", Self.line(lengthMax: ProfilePatch.statusCharactersMax)),
            .optional("status_until", .described(.time, "Must be in the future.")),
            .optional(
                "avatar_file_id",
                .described(.id(FileID.self), "An image that you uploaded with `purpose: \"avatar\"`.")),
        ]),
        answers: [.ok(.ref(.user), "The updated user.")],
        refusals: [.userDeactivated, .nameTaken, .unsupportedVersion, .scanning, .unscanned],
        description: """
            A changed `email` is no longer verified. An avatar that cannot be shown gets 422, and the old one \
            stays. A HEIC or BMP image gets 409 `scanning` until its thumbnail exists.
            """)

    private static func line(lengthMax: Int) -> Schema {
        guard case .string(var form) = TextRule.topic.schema else { return TextRule.topic.schema }
        form.bytesMax = nil
        form.lengthMax = lengthMax
        return .string(form)
    }

    private static let prefix = Schema.text(bytesMax: FormLimits.displayNameBytesMax)
    private static let deactivated = Parameter.query(
        "deactivated", .bool, "Include deactivated users. Administrators only.")

    static let findUsers = RouteDoc(
        "findUsers", .people, "List users, sorted by username. Filter by name or by ids.",
        [
            .query("query", Self.prefix, "Prefixes of words in the user's names, in any order."), Self.deactivated,
            .query(
                "ids", .text,
                """
                A comma-separated list of at most \(UserSearchRoutes.namedUsersMax) user ids. Users are returned in \
                this order; unknown and hidden users are omitted. Other parameters are ignored.
                """),
        ]
            + Parameter.page,
        answers: [.ok(.list(.user))], refusals: [.forbidden],
        details: .init(forbidden: "Only administrators can list deactivated users."),
        description: """
            Guests find only themselves and the members of their channels. If more than 5,000 words of display \
            names share the prefix, only the first 5,000 are considered. Matches on usernames are always \
            complete.
            """)

    static let searchUsers = RouteDoc(
        "searchUsers", .search, "Search users by name, sorted by username.",
        [.query("q", Self.prefix, "Prefixes of words in the user's names, in any order."), Self.deactivated]
            + Parameter.page,
        answers: [.ok(.list(.user))], refusals: [.forbidden],
        details: .init(forbidden: "Only administrators can list deactivated users."))

    static let choosePresence = RouteDoc(
        "choosePresence", .people, "Set your presence status.",
        body: .json(
            .anyOf([
                .object([
                    .init("status", .choice([PresenceStatus.dnd.name])),
                    .optional("until", .described(.time, "Must be in the future. Only `dnd` may have it.")),
                ]),
                .object([
                    .init("status", .choice(PresenceStatus.allCases.filter { $0 != .dnd }.map(\.name)))
                ]),
            ])),
        answers: [.ok(.ref(.presence), "Your updated presence.")], refusals: [.userDeactivated],
        description: """
            Choosing `online` clears an earlier choice. `dnd` and `offline` persist when all devices disconnect. \
            `online` and `away` last only a minute for a user without a WebSocket.
            """)

    static let listPresence = RouteDoc(
        "listPresence", .people, "Get the presence of users. Unknown and hidden users are omitted.",
        [
            .required(
                "user_ids", .text, "A comma-separated list of at most \(PresenceRoutes.presenceMax) user ids.")
        ],
        answers: [.ok(.list(.presence))],
        description: "The URL is limited to 4 KiB, which is about 130 ids.")
}
