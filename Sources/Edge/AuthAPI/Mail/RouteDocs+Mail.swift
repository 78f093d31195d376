import ChatModel
import ClientProtocol
import RouteKit

// What the OpenAPI document says of `MailRoutes`.

extension RouteDoc {
    private static let withoutMail: [ProblemCode] = [.mailNotConfigured, .unsupportedVersion]
    private static let ofLinks: [ProblemCode] = [
        .linkInvalid, .notReady, .unavailable, .outcomeUnknown, .overloaded, .diskFull,
    ]
    private static let acknowledged = Schema.object([.init("ok", .bool)])
    private static let linkToken = Parameter.path("token", .text, "The token from the `List-Unsubscribe` header.")

    static let verifyEmail = RouteDoc(
        "verifyEmail", .own, "Request a mail with a link that verifies your email address.",
        body: .json([
            .optional(
                "password",
                .described(
                    .text(bytesMax: LoginRequest.bytesMax),
                    "Required if you have one. Otherwise you must have signed in within 15 minutes."))
        ]),
        answers: [
            .json(202, Self.acknowledged, "The mail is queued, unless the address is verified already.")
        ], refusals: Self.withoutMail + [.conflict, .passwordRequired],
        description: """
            Set the address first, with `PATCH /v1/users/me`. The link is `{public_url}/#/verify/{token}`, and \
            works for a day. Send its token to `POST /auth/email/confirm`.

            A wrong password counts as a failed sign-in. The eleventh request in an hour gets 429. An address \
            with quotes, brackets or an IP literal can be stored, but not verified. Addresses are compared \
            without regard to the case of ASCII letters.
            """)

    static let confirmEmail = RouteDoc(
        "confirmEmail", .sessions, "Verify an email address with the token from its mail.",
        body: .json([.init("token", .text)]), answers: [.noContent], refusals: Self.ofLinks + [.emailTaken])

    static let forgotPassword = RouteDoc(
        "forgotPassword", .sessions, "Request a mail with a link that resets a password.",
        body: .json([.init("login", .described(.text, "A username or a verified email address."))]),
        answers: [
            .json(202, Self.acknowledged, "Accepted. The response does not tell whether the account exists.")
        ], refusals: Self.withoutMail + [.rateLimited, .notReady],
        description: """
            The link is `{public_url}/#/reset/{token}`, and works for an hour. An account gets at most three \
            such mails an hour. An account without a password gets none, unless it was imported and never linked \
            to a provider.
            """)

    static let resetPasswordByLink = RouteDoc(
        "resetPasswordByLink", .sessions, "Set a new password with the token from a reset mail. Ends all sessions.",
        body: .json([.init("token", .text), .init("new_password", TextRule.password.schema)]),
        answers: [.noContent], refusals: Self.ofLinks,
        description: """
            The response has no tokens: the user signs in as usual, with the second factor if there is one. The \
            node also lifts the account's lockout for the client's IP address.
            """)

    static let checkLink = RouteDoc(
        "checkLink", .sessions, "Check whether the token from a mail is still valid, without using it up.",
        body: .json([
            .init("kind", .choice(["verify", "reset", "unsubscribe"])), .init("token", .text),
            .optional("describe", .described(.bool, "For a reset link, return its account.")),
        ]),
        answers: [
            .noContent, .ok(.object([.init("username", .text), .init("has_password", .bool)]), "With `describe`."),
        ], refusals: Self.ofLinks)

    static let unsubscribe = RouteDoc(
        "unsubscribe", .sessions, "Turn off digests without signing in (RFC 8058).", [Self.linkToken],
        body: .jsonOrForm([.init("List-Unsubscribe", .choice(["One-Click"]))]),
        answers: [.ok(Self.acknowledged)], refusals: Self.ofLinks + [.conflict],
        description:
            "It sets `notifications.mail` to false. Each digest names this URL in its `List-Unsubscribe` header.")

    static let openUnsubscribePage = RouteDoc(
        "openUnsubscribePage", .sessions, "Redirect to the page that turns off digests. Changes nothing.",
        [Self.linkToken],
        answers: [.init(status: 303, summary: "The page in the web client.", schema: nil, contentType: "")])

    static let getMail = RouteDoc(
        "getMail", .administration, "Get this node's mail configuration and state.",
        answers: [
            .ok(
                .object([
                    .init("state", .described(.text, "`ok`, `off`, or the reason why mail cannot be sent.")),
                    .init("node_id", .described(.text, "The node whose last attempt `state` describes.")),
                    .init("server", .nullable(.text)), .init("from", .nullable(.text)),
                ]))
        ])

    static let testMail = RouteDoc(
        "testMail", .administration, "Send a test mail from this node, and wait up to 30 seconds for the result.",
        body: .json([.init("to", TextRule.emailAddress.schema)]),
        answers: [
            .ok(
                .object([
                    .init("ok", .bool),
                    .init("error", .nullable(.described(.text, "The step that failed, and the server's reply."))),
                ]))
        ], refusals: Self.withoutMail)
}
