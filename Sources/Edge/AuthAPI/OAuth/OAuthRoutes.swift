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
import UseCases

/// OAuth as people see it: the consent page's requests, and the lists of grants and clients.
struct OAuthRoutes: Sendable {
    let server: OAuthServer
    let signIn: SignInActions
    /// Checking a request may fetch a document from another server.
    let budget: RequestBudget<UserID>

    var routes: [RestRoute] {
        let (grants, admin) = ("/v1/oauth/grants", "/v1/admin/oauth")
        return [
            RestRoute(.post, "/v1/oauth/check", .bearer(.account), keying: .idempotent, doc: .checkAuthorization) {
                try await self.check($0)
            },
            RestRoute(.post, grants, .bearer(.account), keying: .ignored, doc: .decideAuthorization) {
                try await self.decide($0)
            },
            RestRoute(.get, grants, .bearer(.account), doc: .listOwnGrants) {
                try await self.listGrants($0, of: try $0.actor.user)
            },
            RestRoute(.delete, "\(grants)/:id", .bearer(.account), doc: .revokeOwnGrant) { call in
                let actor = try call.actor
                try await self.server.whileOn().revokeGrant(try call.pathID(), of: actor.user, by: actor)
                return .noContent
            },
            RestRoute(.get, "\(admin)/grants", .admin(.account), doc: .listGrants) { call in
                let user = call.query["user_id"].map { UserID($0) }
                guard user != .some(nil) else {
                    throw Problem([FieldError(field: "user_id", .invalidFormat("must be the id of a user"))])
                }
                return try await self.listGrants(call, of: user ?? nil)
            },
            RestRoute(.delete, "\(admin)/grants/:id", .admin(.account), doc: .revokeGrant) { call in
                try await self.server.whileOn().revokeGrant(try call.pathID(), of: nil, by: try call.actor)
                return .noContent
            },
            RestRoute(.get, "\(admin)/clients", .admin(.account), doc: .listOAuthClients) { call in
                _ = try self.server.whileOn()
                let clients = try await self.server.actions.answer(ListOAuthClients(), call.consistency)
                return .onePage { writer in for client in clients { writer.client(client, secret: nil) } }
            },
            RestRoute(.post, "\(admin)/clients", .admin(.account), keying: .ignored, doc: .addOAuthClient) { call in
                let oauth = try self.server.whileOn()
                let (client, secret) = try await oauth.addClient(try await call.object(), by: try call.actor)
                return .json(.created) { $0.client(client, secret: secret) }
            },
            RestRoute(.delete, "\(admin)/clients/:id", .admin(.account), doc: .removeOAuthClient) { call in
                try await self.server.whileOn().removeClient(try call.pathID(), by: try call.actor)
                return .noContent
            },
        ]
    }

    private func check(_ call: RestCall) async throws -> RestAnswer {
        let oauth = try self.server.whileOn()
        var fields = FieldReader(try await call.object())
        let request = try await self.request(&fields, by: try call.actor, at: oauth)
        return .json { writer in
            writer.beginObject()
            writer.field("client_name", request.client.name)
            writer.field("client_host", ClientDocuments.host(of: request.client.key))
            writer.field("client_origin", request.origin.rawValue)
            writer.field("redirect_host", request.redirect.destination)
            writer.field("redirect_is_local", request.redirect.isLocal)
            writer.list("scopes", request.scopes.names)
            writer.endObject()
        }
    }

    private func decide(_ call: RestCall) async throws -> RestAnswer {
        let (oauth, actor) = (try self.server.whileOn(), try call.actor)
        var fields = FieldReader(try await call.object())
        let (isAllowed, password) = (fields.optionalFlag("allow"), fields.optionalString("password"))
        if isAllowed == nil, fields.problem == nil { fields.refuse("allow", .wrongType("true or false")) }
        let request = try await self.request(&fields, by: actor, at: oauth)
        let url =
            isAllowed == true
            ? try await oauth.allow(request, by: actor, password: password, from: call.client, with: self.signIn)
            : oauth.deny(request)
        return .json(.ok, JSONWriter.object { $0.field("url", url) })
    }

    private func request(
        _ fields: inout FieldReader, by actor: Principal, at oauth: OAuthActions
    ) async throws -> ConsentRequest {
        try self.budget.spend(actor.user)
        guard let query = fields.string("query"), fields.problem == nil else {
            throw fields.problem ?? Problem(.invalid)
        }
        do {
            return try await oauth.check(try OAuthParameters(parsing: String(query.trimmingPrefix("?"))), by: actor)
        } catch let error as OAuthError {
            throw Problem(.oauthInvalid, detail: error.detail)
        }
    }

    /// - Parameter user: nil for everyone's.
    private func listGrants(_ call: RestCall, of user: UserID?) async throws -> RestAnswer {
        let (oauth, actions, limit) = (try self.server.whileOn(), self.server.actions, try call.limit())
        let page = ListPage(
            name: "grants \(user?.description ?? "")", reader: try call.actor.user,
            cursors: SignedCursors(try actions.secrets()))
        let first = try page.position(call.query["cursor"]) { SessionID($0) }
        let found = try await actions.answer(ListGrants(of: user, from: first, limit: limit + 1), call.consistency)
        let grants = Array(found.prefix(Int(limit)))
        let uses = try await oauth.lastUses(of: grants, call.consistency)
        return .json { writer in
            page.write(grants, next: found.dropFirst(grants.count).first?.id.description, to: &writer) {
                $0.grant($1, lastUsedAt: uses[$1.id])
            }
        }
    }
}

extension JSONWriter {
    fileprivate mutating func grant(_ grant: OAuthGrant, lastUsedAt: Timestamp?) {
        self.beginObject()
        self.field("id", grant.id)
        self.field("user_id", grant.user)
        self.field("client_id", grant.client.isSelfRegistered ? nil : grant.client.key)
        self.field("client_name", grant.client.name)
        self.field("client_host", ClientDocuments.host(of: grant.client.key))
        self.field("redirect_host", grant.redirectHost)
        self.list("scopes", grant.scopes.names)
        self.field("mcp_only", grant.isForMCPOnly)
        self.field("created_at", grant.id.grantedAt)
        self.field("last_used_at", lastUsedAt)
        self.endObject()
    }

    fileprivate mutating func client(_ client: OAuthClient, secret: String?) {
        self.beginObject()
        self.field("id", client.id)
        self.field("client_id", client.key)
        if let secret { self.field("client_secret", secret) }
        self.field("name", client.name)
        self.field("metadata_url", client.metadataURL)
        self.list("redirect_uris", client.redirectURIs)
        self.field("confidential", client.secret != nil)
        self.field("created_at", client.createdAt)
        self.endObject()
    }
}
