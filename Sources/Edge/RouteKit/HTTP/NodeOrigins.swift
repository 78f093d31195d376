import ClientProtocol
import ClusterModel
import HTTPTypes
import Hummingbird

/// The public origins of the cluster's own nodes. A page that one of them has served goes on at another when its node fails.
package struct NodeOrigins: Sendable {
    package let all: [String]

    package init(_ registry: NodeRegistry) { self.all = registry.members.compactMap(\.publicOrigin) }

    /// - Parameter origin: as a browser sends it.
    package func admits(_ origin: String) -> Bool {
        !self.all.isEmpty && OriginRule(allowed: self.all).admits(origins: [origin], host: nil)
    }

    /// For `connect-src`: requests and sockets.
    package var sources: [String] { self.all.flatMap { [$0, "ws" + $0.dropFirst("http".count)] } }

    /// The answer to a browser that asks whether such a page may send a request (CORS); nil for other requests.
    package static func preflight(_ request: Request) -> Response? {
        guard request.method == .options, request.headers[.accessControlRequestMethod] != nil else { return nil }
        return Response(
            status: .noContent,
            headers: [
                .accessControlAllowMethods: "GET, POST, PUT, PATCH, DELETE",
                .accessControlAllowHeaders: "Authorization, Content-Type, Content-Range, Idempotency-Key",
                .accessControlMaxAge: "7200",
            ])
    }
}
