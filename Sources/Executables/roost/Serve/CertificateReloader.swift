import ClusterModel
import Foundation
import Gateway
import Logging
import Telemetry
import UnixSignals

/// Reloads the TLS certificate on SIGHUP, and when its files change.
struct CertificateReloader: Sendable {
    let files: (certificate: String, key: String)?
    let gateway: GatewayServer
    let logger: Logger

    private static let pollInterval = Duration.seconds(10)

    /// Runs until it is cancelled.
    func run(on hangups: UnixSignalsSequence) async {
        await withDiscardingTaskGroup { tasks in
            if let files = self.files {
                Metrics.shared.reading(
                    "roost_tls_certificate_expiry_timestamp_seconds",
                    "Unix time at which the certificate for clients expires."
                ) { Double((self.gateway.certificateExpiry?.milliseconds ?? 0) / 1_000) }
                tasks.addTask { await self.watch([files.certificate, files.key]) }
            }
            for await _ in hangups { self.reload(because: "SIGHUP") }
        }
    }

    private func watch(_ paths: [String]) async {
        // Contents are compared because Kubernetes and certbot replace links, and copies may keep the old time. An
        // unreadable file counts as a change, and reloading then logs the reason.
        func contents() -> [Data?] { paths.map { FileManager.default.contents(atPath: $0) } }
        var known = contents()
        while (try? await Task.sleep(for: Self.pollInterval)) != nil {
            let current = contents()
            if current != known { self.reload(because: "files changed") }
            known = current
        }
    }

    private func reload(because trigger: String) {
        guard let files = self.files else {
            return self.logger.info("Ignoring SIGHUP: this node has no TLS certificate to reload")
        }
        do {
            // A key that is accepted now must also be accepted at the next start.
            try ServeSettings.refuseReadableByOthers(files.key, "tls-key")
            try self.gateway.reloadCertificate()
            self.logger.info(
                "Reloaded the TLS certificate", metadata: ["file": "\(files.certificate)", "trigger": "\(trigger)"])
        } catch {
            self.logger.error(
                "Cannot reload the TLS certificate; keeping the current one",
                metadata: ["reason": "\(error)", "trigger": "\(trigger)"])
        }
    }
}
