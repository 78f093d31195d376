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
import RouteKit
import UseCases

struct MCPRoutes: Sendable {
    private static let path: String = "/mcp"

    let dispatcher: RouteDispatcher
    /// The release of this program, which clients are told.
    let version: String

    private var actions: ChatActions { self.dispatcher.actions }

    var routes: [ProtocolRoute] {
        let doc = RouteDoc("mcp", .bots, "Model Context Protocol.", answers: [])
        // Each tool checks its own scope.
        let route = RestRoute(.post, Self.path, .bearer([]), keying: .ignored, doc: doc) { try await self.serveMCP($0) }
        return [
            ProtocolRoute(.post, Self.path) { request, context in
                let origins = OriginRule(allowed: self.actions.configuredBaseURL.map { [$0.origin] } ?? [])
                guard origins.admits(origins: request.headers[values: .origin], host: request.head.authority) else {
                    throw Problem(.forbidden, detail: "Pages of other sites cannot use MCP.")
                }
                return try await self.dispatcher.respond(to: request, context, by: route)
            },
            // Clients ask for an event stream with GET, and understand only 405 as "there is none".
            ProtocolRoute(.get, Self.path) { _, context in
                let problem = Problem(
                    .methodNotAllowed, detail: "Send MCP messages with POST. There is no event stream.")
                var answer = RestAnswer.problem(problem, requestID: context.requestID)
                answer.headers[.allow] = "POST"
                return answer.response
            },
        ]
    }

    private func serveMCP(_ call: RestCall) async throws -> RestAnswer {
        let body = Array(try await RestBody.collect(call.request).readableBytesView)
        // Each tool needs its own scope, and the token may have been revoked while the body arrived.
        let caller: Authenticated
        switch await self.dispatcher.authenticator.authenticate(authorization: call.request.headers[.authorization]) {
        case .success(let authenticated): caller = authenticated
        case .failure(let failure): throw failure.problem
        }
        let lookups = ChatTools.Lookups(
            channel: { try await self.actions.channel(named: $0, .linearizable) },
            search: { try await self.hits(for: $0, limit: $1, call) })
        let tools = ChatTools(self.actions, actor: caller.actor, scopes: caller.scopes, lookups: lookups)
        let version = call.request.headers.first { $0.name.canonicalName == "mcp-protocol-version" }?.value
        let response = try await MCPServer(tools, version: self.version)
            .respond(to: body, protocolVersion: version)
        return RestAnswer(
            status: HTTPResponse.Status(code: response.status),
            contentType: response.body.isEmpty ? nil : "application/json", body: response.body)
    }

    private func hits(for text: SearchText, limit: UInt32, _ call: RestCall) async throws -> FoundMessages {
        let viewer = try call.actor
        try self.dispatcher.limits.searches.spend(viewer.user, call.context)
        let found = try await self.actions.searchMessages(text, limit: limit, prefixes: .asFallback, viewer: viewer)
        // A tool's result cannot mark what is missing.
        guard found.hasAllShards else { throw ServiceError.unavailable(retryAfterSeconds: 1) }
        return found
    }
}
