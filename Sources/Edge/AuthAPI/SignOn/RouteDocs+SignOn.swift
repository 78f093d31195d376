import ChatModel
import ClientProtocol
import RouteKit
import SignOn

// What the contract says of `SignOnRoutes` and `IdentityRoutes`.

extension Schema {
    package static let providerType = Schema.choice { (type: ProviderType) in type.rawValue }
}

extension RouteDoc {
    static let samlMetadataType = "application/samlmetadata+xml"

    private static let providerName = Parameter.path("name", .text, "The provider's name.")
    private static let ofFlows: [ProblemCode] = [
        .signOnInvalid, .publicURLMissing, .unsupportedVersion, .providerUnavailable, .notReady,
    ]
    private static let ofResponses: [ProblemCode] =
        Self.ofFlows + [
            .signOnRefused, .userDeactivated, .linkRequired, .identityTaken, .nameTaken, .aborted, .conflict,
            .setupCodeRequired, .rateLimited, .unavailable, .outcomeUnknown, .overloaded, .diskFull,
        ]
    private static let errorPage = "With `Accept: text/html`, an error redirects to `/#/sign-on?error=CODE`."
    private static let ticketPage = Answer(
        status: 303, summary: "To `{public_url}/#/sign-on/{ticket}`. \(Self.errorPage)", schema: nil, contentType: "")

    static func startSignOn(_ type: ProviderType) -> RouteDoc {
        let name = type.rawValue.uppercased()
        return RouteDoc(
            "start\(name)", .sessions, "Start signing in through a provider of type \(name).",
            [
                Self.providerName,
                .query("next", .text(bytesMax: ReturnPath.bytesMax), "A path that the ticket's response repeats."),
                .query("new", .bool, "Create a separate account instead of responding with `link_required`."),
                .query("link", .text, "Part of the URL from `POST /auth/identities`."),
            ],
            answers: [
                Answer(status: 302, summary: "To the provider, with the flow's cookie.", schema: nil, contentType: ""),
                Answer(status: 303, summary: Self.errorPage, schema: nil, contentType: ""),
            ], refusals: Self.ofFlows, details: .init(subject: "provider"))
    }

    static let finishOIDC = RouteDoc(
        "finishOIDC", .sessions, "Receive an OpenID provider's response. Needs the flow's cookie.",
        [
            Self.providerName, .query("state", .text, "Identifies the flow."),
            .query("code", .text, "The authorization code."),
        ], answers: [Self.ticketPage], refusals: Self.ofResponses,
        details: .init(subject: "provider"))

    static let finishSAML = RouteDoc(
        "finishSAML", .sessions, "Receive a SAML provider's response (the assertion consumer service).",
        [Self.providerName], body: .jsonOrForm([.init("SAMLResponse", .text), .init("RelayState", .text)]),
        answers: [Self.ticketPage], refusals: Self.ofResponses,
        details: .init(subject: "provider"))

    static let logOutOIDC = RouteDoc(
        "logOutOIDC", .sessions, "End the sessions that an OpenID provider names (back-channel logout).",
        [Self.providerName], body: .jsonOrForm([.init("logout_token", .text)]),
        answers: [Answer(status: 200, summary: "The sessions have ended.", schema: nil, contentType: "")],
        refusals: [
            .signOnInvalid, .unsupportedVersion, .providerUnavailable, .notReady, .unavailable, .outcomeUnknown,
            .overloaded, .diskFull,
        ],
        details: .init(subject: "provider"),
        description: """
            It ends the sessions of the `logout_token`'s `sid`, or else all that its `sub` started through this \
            provider. A token without `sid` works once, and spares sessions that began more than a minute after \
            its `iat`. A logout in the 60 seconds before a ticket is redeemed can miss that session.
            """)

    static let getSAMLMetadata = RouteDoc(
        "getSAMLMetadata", .sessions, "Get Roost's SAML metadata. Its URL is Roost's entity id.", [Self.providerName],
        answers: [Answer(status: 200, summary: "The metadata.", schema: .text, contentType: Self.samlMetadataType)],
        refusals: [.publicURLMissing, .notReady],
        details: .init(subject: "provider"))

    static let listIdentities = RouteDoc(
        "listIdentities", .sessions, "List the providers that your account is linked to.",
        answers: [
            .ok(
                .object([
                    .init(
                        "items",
                        .array(
                            .object([
                                .init("provider", .text),
                                .init(
                                    "type",
                                    .nullable(
                                        .described(.providerType, "Null if the provider is no longer configured."))
                                ),
                                .init("label", .text), .init("linked_at", .time),
                                .init("managed", .described(.bool, "Only an administrator can unlink it.")),
                            ]))),
                    .init("has_password", .described(.bool, "False for an account that a provider or SCIM created.")),
                ]))
        ])

    static let linkIdentity = RouteDoc(
        "linkIdentity", .sessions, "Link your account to a provider.",
        body: .json([
            .init("provider", .text),
            .optional("password", .described(.text, "Yours. Not needed for 15 minutes after signing in.")),
            .optional("next", .text(bytesMax: ReturnPath.bytesMax)),
            .optional("provider_username", .described(.text, "Required for an LDAP provider.")),
            .optional("provider_password", .described(.text, "Required for an LDAP provider.")),
        ]),
        answers: [
            .ok(
                .object([
                    .init(
                        "url",
                        .nullable(
                            .described(
                                .uri,
                                "Starts the flow; a browser needs this response's cookie. Null for LDAP: it is linked.")
                        ))
                ]))
        ],
        refusals: Self.ofFlows + [
            .notFound, .passwordRequired, .signOnRefused, .userDeactivated, .identityTaken, .conflict, .quota,
        ],
        details: .init(
            subject: "provider", quota: "An account can have at most \(LinkedIdentity.countMax) identities."),
        description: """
            An account has at most one identity at each provider. For OpenID Connect and SAML, open `url` in the \
            same browser. The flow then ends with a ticket, as a sign-in does.
            """)

    static let unlinkIdentity = RouteDoc(
        "unlinkIdentity", .sessions, "Unlink a provider, and end your other sessions that came through it.",
        [.path("provider", .text, "The provider's name.")], answers: [.noContent],
        refusals: [.lastSignInMethod, .conflict],
        details: .init(subject: "linked provider"),
        description: "Another provider or a permitted password must remain. Passkeys do not count.")
}
