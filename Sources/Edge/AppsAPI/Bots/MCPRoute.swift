import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel
import HTTPTypes
import Hummingbird
import Identity
import MCP
import NIOCore
import UseCases

let mcpPath = "/mcp"

/// MCP has its own schema and errors, so the route is not part of the OpenAPI document.
func addMCP(_ rest: RestService, to router: Router<RestContext>) {
    let doc = RouteDoc("mcp", .bots, "Model Context Protocol.", answers: [])
    // Each tool checks its own scope.
    let route = RestRoute(.post, mcpPath, .bearer([]), keying: .ignored, doc: doc) { try await rest.serveMCP($0) }
    router.on(RouterPath(mcpPath), method: .post) { request, context in
        let origins = OriginRule(allowed: rest.configuredBaseURL.map { [$0.origin] } ?? [])
        guard origins.admits(origins: request.headers[values: .origin], host: request.head.authority) else {
            throw Problem(.forbidden, detail: "Pages of other sites cannot use MCP.")
        }
        return try await rest.respond(to: request, context, by: route)
    }
    // Clients ask for an event stream with GET, and understand only 405 as "there is none".
    router.on(RouterPath(mcpPath), method: .get) { _, context in
        let problem = Problem(.methodNotAllowed, detail: "Send MCP messages with POST. There is no event stream.")
        var answer = RestAnswer.problem(problem, requestID: context.requestID)
        answer.headers[.allow] = "POST"
        return answer.response
    }
}

extension RestService {
    fileprivate func serveMCP(_ call: RestCall) async throws -> RestAnswer {
        let body = Array(try await RestBody.collect(call.request).readableBytesView)
        // Each tool needs its own scope, and the token may have been revoked while the body arrived.
        let caller: Authenticated
        switch await self.authenticator.authenticate(authorization: call.request.headers[.authorization]) {
        case .success(let authenticated): caller = authenticated
        case .failure(let failure): throw failure.problem
        }
        let lookups = ChatTools.Lookups(
            channel: { try await self.channel(named: $0, .linearizable) },
            search: { try await self.hits(for: $0, limit: $1, call) })
        let tools = ChatTools(self.actions, actor: caller.actor, scopes: caller.scopes, lookups: lookups)
        let version = call.request.headers.first { $0.name.canonicalName == "mcp-protocol-version" }?.value
        let response = try await MCPServer(tools, version: self.settings.version)
            .respond(to: body, protocolVersion: version)
        return RestAnswer(
            status: HTTPResponse.Status(code: response.status),
            contentType: response.body.isEmpty ? nil : "application/json", body: response.body)
    }

    private func hits(for text: SearchText, limit: UInt32, _ call: RestCall) async throws -> [SearchHit] {
        let viewer = try call.actor
        try self.spendSearch(viewer.user, call)
        guard let request = try await self.request(for: text, nil, limit, call) else { return [] }
        let (hits, isComplete) = try await self.answer(SearchMessages(.directory, request, viewer: viewer))
        guard isComplete else { throw Problem(.searchBehind) }
        return hits
    }
}
