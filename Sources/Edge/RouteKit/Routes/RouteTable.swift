import HTTPTypes
import Hummingbird

/// The routes that a node serves, or one subject's part of them.
package struct RouteTable: Sendable {
    /// Each is in the OpenAPI document, and passes `RouteDispatcher`.
    package let routes: [RestRoute]
    package let protocolRoutes: [ProtocolRoute]

    package init(_ routes: [[RestRoute]], protocolRoutes: [ProtocolRoute] = []) {
        self.routes = routes.flatMap(\.self)
        self.protocolRoutes = protocolRoutes
    }

    package init(joining tables: [RouteTable]) {
        self.init(tables.map(\.routes), protocolRoutes: tables.flatMap(\.protocolRoutes))
    }
}

/// A route of a protocol with its own authentication and errors: S3, SCIM or MCP. It is not in the OpenAPI document.
package struct ProtocolRoute: Sendable {
    package typealias Handler = @Sendable (Request, RestContext) async throws -> Response

    package let method: HTTPRequest.Method
    package let path: String
    package let handler: Handler

    package init(_ method: HTTPRequest.Method, _ path: String, _ handler: @escaping Handler) {
        self.method = method
        self.path = path
        self.handler = handler
    }
}
