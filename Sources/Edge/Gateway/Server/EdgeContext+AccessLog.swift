import Identity
import NIOCore
import NIOHTTP1
import RouteKit

extension EdgeContext {
    /// Logs a response that the listener gives itself: to a WebSocket handshake, or to a request that reaches no route.
    ///
    /// - Parameter head: nil if none was parsed.
    func logAccess(
        _ head: HTTPRequestHead?, route: String?, status: HTTPResponseStatus, requestID: @autoclosure () -> String,
        on channel: any Channel
    ) {
        guard let log = self.settings.accessLog else { return }
        let source = self.settings.trustedProxies.source(
            peer: ClientAddress(channel.remoteAddress), forwardedFor: head?.headers["X-Forwarded-For"] ?? [],
            forwardedProto: [])
        log.record(
            AccessLog.Entry(
                requestID: requestID(), client: source.address, method: head?.method.rawValue, route: route,
                status: Int(status.code), userAgent: head?.headers.first(name: "User-Agent")))
    }
}
