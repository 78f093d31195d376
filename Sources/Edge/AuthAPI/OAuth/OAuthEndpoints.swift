import ChatModel
import ChatService
import ClientProtocol
import ClusterModel
import HTTPTypes
import Hummingbird
import Identity
import JSON
import NIOCore
import RouteKit
import UseCases

/// What OAuth clients call. These routes use no cookies, so pages of any origin may call them.
struct OAuthEndpoints: Sendable {
    private typealias Handler = @Sendable (OAuthActions, Request, RestContext) async throws -> RestAnswer

    let server: OAuthServer
    let keyWatch: KeyWatch
    /// By grant and not by person: a client whose grant has ended must not use up the person's requests.
    let budget: RequestBudget<SessionID>

    var routes: [ProtocolRoute] {
        let metadata = OAuthChallenge.metadataPath
        let routes: [[ProtocolRoute]] = [
            self.routes(.get, metadata) { oauth, _, _ in Self.resource(oauth.issuer, of: oauth) },
            self.routes(.get, metadata + "/mcp") { oauth, _, _ in Self.resource(oauth.issuer + "/mcp", of: oauth) },
            self.routes(.get, "/.well-known/oauth-authorization-server") { oauth, _, _ in Self.metadata(of: oauth) },
            self.routes(.get, "/oauth/authorize") { oauth, request, _ in
                var answer = RestAnswer(status: .seeOther, contentType: nil, body: [])
                answer.headers[.location] = "\(oauth.issuer)/#/authorize?\(request.uri.query ?? "")"
                return answer
            },
            self.routes(.post, "/oauth/register") { oauth, request, _ in try await Self.register(request, at: oauth) },
            self.routes(.post, "/oauth/token") { try await self.tokens($1, $2, at: $0) },
            self.routes(.post, "/oauth/revoke") { oauth, request, context in
                let (form, client) = try await self.form(of: request, context, at: oauth)
                try await oauth.revoke(form, client: client)
                return .json(.ok, JSONWriter.object { _ in })
            },
        ]
        return routes.flatMap { $0 }
    }

    /// The route and its preflight.
    private func routes(_ method: HTTPRequest.Method, _ path: String, _ handler: @escaping Handler) -> [ProtocolRoute] {
        let preflight: Handler = { _, _, _ in
            var answer = RestAnswer.noContent
            answer.headers[.accessControlAllowMethods] = method.rawValue
            answer.headers[.accessControlAllowHeaders] = "Authorization, Content-Type, MCP-Protocol-Version"
            answer.headers[.accessControlMaxAge] = "7200"
            return answer
        }
        return [self.route(method, path, handler), self.route(.options, path, preflight)]
    }

    private func route(_ method: HTTPRequest.Method, _ path: String, _ handler: @escaping Handler) -> ProtocolRoute {
        ProtocolRoute(method, path) { request, context in
            var answer: RestAnswer
            do {
                let oauth: OAuthActions = try self.server.whileOn()
                answer = try await self.server.actions.asOneRequest { try await handler(oauth, request, context) }
            } catch let error as OAuthError {
                answer = Self.answer(to: error, status: error.code == .invalidClient ? 401 : 400)
            } catch let error as ServiceError {
                answer = try Self.answer(to: Problem(error))
            } catch let problem as Problem {
                answer = try Self.answer(to: problem)
            }
            answer.headers[.accessControlAllowOrigin] = "*"
            answer.headers[.crossOriginResourcePolicy] = "cross-origin"
            return answer.response
        }
    }

    // MARK: Errors

    private static func answer(to problem: Problem) throws(Problem) -> RestAnswer {
        let status = problem.code.status
        // The envelope also closes the connection after the last two.
        guard ![.notFound, .tooLarge, .timeout].contains(problem.code) else { throw problem }
        guard status == 429 || status >= 500 else {
            return Self.answer(to: OAuthError(.invalidRequest, problem.text), status: 400)
        }
        let text: String =
            problem.code == .outcomeUnknown
            ? "outcome_unknown: The request may have been applied. Repeat it." : problem.text
        var answer = Self.answer(
            to: OAuthError(.temporarilyUnavailable, text), status: status == 429 ? 429 : 503)
        answer.headers[.retryAfter] = "\(problem.retryAfterSeconds ?? 1)"
        return answer
    }

    private static func answer(to error: OAuthError, status: Int) -> RestAnswer {
        let body = JSONWriter.object { writer in
            writer.field("error", error.code.rawValue)
            writer.field("error_description", error.detail)
        }
        var answer = RestAnswer.json(HTTPResponse.Status(code: status), body)
        if status == 401 { answer.headers[.wwwAuthenticate] = "Basic realm=\"roost\"" }
        return answer
    }

    // MARK: Metadata

    /// RFC 9728.
    private static func resource(_ url: String, of oauth: OAuthActions) -> RestAnswer {
        let body = JSONWriter.object { writer in
            writer.field("resource", url)
            writer.list("authorization_servers", [oauth.issuer])
            writer.list("scopes_supported", OAuthGrant.scopes.names)
            writer.list("bearer_methods_supported", ["header"])
        }
        return .json(.ok, body)
    }

    /// RFC 8414.
    private static func metadata(of oauth: OAuthActions) -> RestAnswer {
        let body = JSONWriter.object { writer in
            writer.field("issuer", oauth.issuer)
            writer.field("authorization_endpoint", "\(oauth.issuer)/oauth/authorize")
            writer.field("token_endpoint", "\(oauth.issuer)/oauth/token")
            writer.field("revocation_endpoint", "\(oauth.issuer)/oauth/revoke")
            if oauth.policy == .any { writer.field("registration_endpoint", "\(oauth.issuer)/oauth/register") }
            writer.list("scopes_supported", OAuthGrant.scopes.names)
            writer.list("response_types_supported", ["code"])
            writer.list("response_modes_supported", ["query"])
            writer.list("grant_types_supported", Self.grantTypes)
            writer.list("code_challenge_methods_supported", ["S256"])
            writer.list("token_endpoint_auth_methods_supported", OAuthActions.authenticationMethods)
            writer.list("revocation_endpoint_auth_methods_supported", OAuthActions.authenticationMethods)
            writer.field("client_id_metadata_document_supported", true)
            writer.field("authorization_response_iss_parameter_supported", true)
        }
        return .json(.ok, body)
    }

    private static let grantTypes = ["authorization_code", "refresh_token"]

    // MARK: Clients and tokens

    private static func register(_ request: Request, at oauth: OAuthActions) async throws -> RestAnswer {
        guard oauth.policy == .any else {
            throw Problem(.notFound, detail: "Clients cannot register here. An administrator must approve them.")
        }
        let metadata = try await RestBody.object(request)
        let (id, client, secret) = try oauth.register(metadata)
        let body = JSONWriter.object { writer in
            writer.field("client_id", id)
            if let secret {
                writer.field("client_secret", secret)
                writer.field("client_secret_expires_at", 0)
            }
            writer.field("client_name", client.name)
            writer.list("redirect_uris", client.redirectURIs)
            writer.field("token_endpoint_auth_method", metadata["token_endpoint_auth_method"]?.asString ?? "none")
            writer.list("grant_types", Self.grantTypes)
            writer.list("response_types", ["code"])
        }
        return .json(.created, body)
    }

    private func tokens(_ request: Request, _ context: RestContext, at oauth: OAuthActions) async throws -> RestAnswer {
        let (form, client) = try await self.form(of: request, context, at: oauth)
        let tokens = try await oauth.tokens(for: form, client: client)
        let body = JSONWriter.object { writer in
            writer.field("access_token", tokens.accessToken)
            writer.field("token_type", "Bearer")
            writer.field("expires_in", tokens.seconds)
            writer.field("refresh_token", tokens.refreshToken)
            writer.field("scope", tokens.scopes.names.joined(separator: " "))
        }
        return .json(.ok, body)
    }

    /// - Returns: also the key of the client, which has proven itself in the form or by Basic authentication.
    private func form(of request: Request, _ context: RestContext, at oauth: OAuthActions) async throws -> (
        OAuthParameters, String
    ) {
        guard request.headers[.contentType]?.lowercased().hasPrefix("application/x-www-form-urlencoded") == true else {
            throw OAuthError(.invalidRequest, "The body must be application/x-www-form-urlencoded.")
        }
        let form = try OAuthParameters(parsing: String(buffer: try await RestBody.collect(request)))
        var (id, secret) = (form["client_id"], form["client_secret"])
        let header = request.headers[.authorization]?.split(separator: " ") ?? []
        if header.count == 2, header[0].lowercased() == "basic" {
            // Both parts are form-encoded, though not by every client. A secret has no colon, and an id may have some.
            let encoded = header[1].utf8.prefix { $0 != UInt8(ascii: "=") }
            let pair = String(decoding: Base64.decode(encoded, .standard) ?? [], as: UTF8.self)
            guard let colon = pair.lastIndex(of: ":"),
                let basic = QueryParameters(parsing: "id=\(pair[..<colon])&secret=\(pair[colon...].dropFirst())"),
                id == nil || id == basic["id"]
            else { throw OAuthError(.invalidClient, "The Authorization header does not name this client.") }
            (id, secret) = (basic["id"], basic["secret"])
        }
        try await self.server.actions.requireCurrentDirectory()
        let grant: UserSession? = try await self.keyWatch.verifying { try oauth.grant(namedIn: form) }
        if let grant {
            context.caller.identify(as: grant.user)
            try self.budget.spend(grant.session, context)
        }
        return (form, try await oauth.authenticate(client: id, secret: secret, mayAsk: grant != nil))
    }
}

extension OAuthParameters {
    init(parsing text: String) throws(OAuthError) {
        guard let parsed = QueryParameters(parsing: text) else {
            throw OAuthError(.invalidRequest, "The parameters cannot be decoded.")
        }
        try self.init(parsed.items.map { (name: $0.name, value: $0.value) })
    }
}

extension JSONWriter {
    mutating func list(_ name: StaticString, _ texts: [String]) {
        self.key(name)
        self.beginArray()
        for text in texts { self.value(text) }
        self.endArray()
    }
}
