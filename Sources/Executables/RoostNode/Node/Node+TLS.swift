import ACME
import ChatService
import ClusterModel
import Gateway
import Logging
import NIOCore
import Routing

extension Node {
    /// - Returns: nil without `--http-listen`.
    static func startRedirects(
        _ settings: ServeSettings, httpsPort: Int, gateway: GatewayServer, gatewaySettings: GatewaySettings,
        service: any ChatService, group: any EventLoopGroup
    ) async throws -> (any Channel)? {
        guard let address = settings.httpListen else { return nil }
        let rule = RedirectRule(
            domains: settings.acme?.domains ?? [], httpPort: Int(address.port), httpsPort: httpsPort)
        let server = RedirectServer(rule: rule, service: service) { gateway.certificateExpiry != nil }
        return try await Self.bind("--http-listen \(address)") {
            try await server.start(host: address.host, port: Int(address.port), settings: gatewaySettings, group: group)
        }
    }

    /// - Returns: nil without `--tls-domain`.
    func makeCertificateManager(_ settings: ServeSettings) -> CertificateManager? {
        settings.acme.map {
            CertificateManager(
                $0, service: self.service, seedCount: settings.seeds.count, tls: OutgoingTLS.configuration,
                now: { .wallClock },
                logger: Logger(label: "roost.acme"))
        }
    }
}
