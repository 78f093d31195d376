import ChatService
import ClusterModel
import Gateway
import Hummingbird
import HummingbirdCore
import Logging
import NIOCore

/// `/metrics`, `/health` and `/ready` on a port of their own, for networks where the clients' port is public.
enum MetricsListener {
    /// - Returns: nil without an address; else the task that serves until it is cancelled.
    static func start(
        _ address: PeerAddress?, service: any ChatService, group: any EventLoopGroup
    ) async throws -> Task<Void, Never>? {
        guard let address else { return nil }
        let router = buildMonitoringRouter(service: service)
        let logger = Logger(label: "roost.metrics")
        // Hummingbird logs the cancellation of a normal shutdown as an error. Real failures are thrown.
        var serverLogger = logger
        serverLogger.logLevel = .critical
        let application = Application(
            router: router, server: .http1(configuration: .init(additionalChannelHandlers: [makeFramingGuard()])),
            configuration: .init(address: .hostname(address.host, port: Int(address.port)), serverName: nil),
            eventLoopGroupProvider: .shared(group), logger: serverLogger)
        return Task {
            do {
                try await application.run()
            } catch is CancellationError {
                return
            } catch {
                logger.error(
                    "The metrics listener failed",
                    metadata: ["error": "--metrics-listen \(address): \(NetworkErrors.explain(listening: error))"])
            }
        }
    }
}
