import ChatModel
import ClientProtocol
import RouteKit
import UseCases

extension RouteDoc {
    private static let oauthScopes = Schema.array(.choice(OAuthGrant.scopes.names))
    private static let oauthQuery = Schema.Field(
        "query", .described(.text, "The query string that the client sent to `/oauth/authorize`."))
    private static let clientHost = Schema.Field(
        "client_host", .described(.nullable(.text), "The host of the client's metadata document, if it has one."))
    private static let redirectHost = Schema.Field(
        "redirect_host", .described(.text, "Who gets the code: a host, or an app's scheme and a colon."))
    private static let grantID = Parameter.path("id", .id(SessionID.self), "The grant.")

    private static let oauthGrant = Schema.object([
        .init("id", .id(SessionID.self)), .init("user_id", .id(UserID.self)),
        .init("client_id", .described(.nullable(.text), "Null for a client that registered itself.")),
        .init("client_name", .text), clientHost, redirectHost, .init("scopes", oauthScopes),
        .init("mcp_only", .described(.bool, "Its tokens work only for `/mcp`.")), .init("created_at", .time),
        .init("last_used_at", .described(.nullable(.time), "When it last got a token. Null while a shard is stopped.")),
    ])

    private static let oauthClient = Schema.object([
        .init("id", .id(OAuthClientID.self)), .init("client_id", .text),
        .sometimes("client_secret", .described(.text, "Only when a confidential client is created.")),
        .init("name", .text), .init("metadata_url", .nullable(.text)), .init("redirect_uris", .array(.text)),
        .init("confidential", .bool), .init("created_at", .time),
    ])

    private static func oauthList(_ item: Schema) -> Answer {
        .ok(.object([.init("items", .array(item)), .init("next_cursor", .nullable(.text))]))
    }

    static let checkAuthorization = RouteDoc(
        "checkAuthorization", .sessions, "Check an OAuth client's request, and get what the consent page shows.",
        body: .json([oauthQuery]),
        answers: [
            .ok(
                .object([
                    .init("client_name", .text), clientHost,
                    .init("client_origin", .choice(ConsentRequest.Origin.allCases.map(\.rawValue))), redirectHost,
                    .init("redirect_is_local", .described(.bool, "A program on the person's device gets the code.")),
                    .init("scopes", oauthScopes),
                ]))
        ], refusals: [.notFound, .oauthInvalid, .clientNotApproved])

    static let decideAuthorization = RouteDoc(
        "decideAuthorization", .sessions, "Allow or deny an OAuth client's request.",
        body: .json([
            oauthQuery, .init("allow", .bool),
            .optional("password", .described(.text, "Needed to allow, unless you signed in within 15 minutes.")),
        ]),
        answers: [.ok(.object([.init("url", .described(.text, "The redirect URI with a code or an error."))]))],
        refusals: [.notFound, .oauthInvalid, .clientNotApproved, .passwordRequired, .quota, .providerUnavailable],
        details: .init(quota: "You can have at most \(OAuthGrant.countMax) connected apps. Disconnect one first."))

    static let listOwnGrants = RouteDoc(
        "listOwnGrants", .sessions, "List the apps that may act as you, newest first.", Parameter.page,
        answers: [oauthList(oauthGrant)], refusals: [.notFound])

    static let revokeOwnGrant = RouteDoc(
        "revokeOwnGrant", .sessions, "End one of your OAuth grants.", [grantID], answers: [.noContent],
        details: .init(subject: "grant"))

    static let listGrants = RouteDoc(
        "listGrants", .administration, "List everyone's OAuth grants, newest first.",
        [.query("user_id", .id(UserID.self), "Only this person's.")] + Parameter.page,
        answers: [oauthList(oauthGrant)], refusals: [.notFound])

    static let revokeGrant = RouteDoc(
        "revokeGrant", .administration, "End anyone's OAuth grant.", [grantID], answers: [.noContent],
        details: .init(subject: "grant"))

    static let listOAuthClients = RouteDoc(
        "listOAuthClients", .administration, "List the approved OAuth clients, oldest first.", [.consistency],
        answers: [oauthList(oauthClient)], refusals: [.notFound])

    static let addOAuthClient = RouteDoc(
        "addOAuthClient", .administration, "Approve an OAuth client by its metadata document, or create one.",
        body: .json([
            .optional("metadata_url", .described(.text, "Instead of the other fields.")), .optional("name", .text),
            .optional("redirect_uris", .array(.text, count: 1...OAuthClient.redirectURIsMax)),
            .optional("confidential", .described(.bool, "The client gets a secret. Default: false.")),
        ]),
        answers: [.created(oauthClient)], refusals: [.notFound, .quota, .conflict],
        details: .init(quota: "A workspace can have at most \(OAuthClient.countMax) OAuth clients."))

    static let removeOAuthClient = RouteDoc(
        "removeOAuthClient", .administration, "Remove an OAuth client, and end its grants.",
        [.path("id", .id(OAuthClientID.self), "The client.")], answers: [.noContent], details: .init(subject: "client"))
}
