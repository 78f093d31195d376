import ChatModel
import ClientProtocol
import ClusterModel
import HTTPTypes
import JSON
import RouteKit
import UseCases

/// How an account came to exist. The table of people has the same, but leaves out bots.
struct OriginRoutes: Sendable {
    let actions: ChatActions

    var routes: [RestRoute] {
        [
            RestRoute(.get, "/v1/admin/users/:id/origin", .admin(.account), doc: .getAccountOrigin) { call in
                let account: AccountRecord = try await self.actions.account(try call.pathID())
                return .json { writer in
                    writer.beginObject()
                    writer.originField(account.origin)
                    writer.endObject()
                }
            }
        ]
    }
}

extension JSONWriter {
    mutating func originField(_ origin: AccountOrigin?) {
        guard let origin else { return self.nullField("origin") }
        self.key("origin")
        self.beginObject()
        self.field("way", origin.way.name)
        self.field("role", origin.role.name)
        self.field("admitted_by", origin.admittedBy?.description)
        self.field("provider", origin.provider)
        self.endObject()
    }
}

extension Schema {
    private static let recordedOrigin: Schema = Schema.object([
        .init("way", .choice(AccountOrigin.Way.allCases.map(\.name))),
        .init("role", .described(.choice(Role.allCases.map(\.name)), "The account's first role.")),
        .init(
            "admitted_by",
            .nullable(.described(.id(UserID.self), "Who created the invite, SCIM token or bot, or ran the import."))),
        .init("provider", .nullable(.text)),
    ])

    static let accountOrigin: Schema = .nullable(
        .described(Schema.recordedOrigin, "Null if the account is older than data version 6."))
}

extension RouteDoc {
    fileprivate static let getAccountOrigin = RouteDoc(
        "getAccountOrigin", .administration, "Get how a person's or a bot's account was created.", [.user],
        answers: [.ok(.object([.init("origin", Schema.accountOrigin)]))], details: .init(subject: "user"),
        description: """
            An origin never changes, also when either person is erased. The audit entry of the creation has the \
            same fields in `details`.

            - `first_account`: The sign-up that made the first administrator.
            - `open`: A sign-up without an invite.
            - `invite`: A sign-up with an invite.
            - `provider`: A first sign-in through OpenID Connect, SAML or LDAP.
            - `scim`: SCIM. `provider` is that of the token.
            - `import`: An import.
            - `bot`: The creation of a bot or an app.
            """)
}
