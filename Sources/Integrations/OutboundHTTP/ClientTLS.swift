import Logging
import NIOCore
import NIOPosix
import NIOSSL
import Synchronization

/// The TLS context of outgoing connections, made for the first of them: the system's certificates take a tenth of a second
/// to read, and megabytes to keep.
final class ClientTLS: Sendable {
    private let configuration: TLSConfiguration
    private let made = Mutex<NIOSSLContext?>(nil)

    init(_ settings: HookSenderSettings) {
        var configuration = TLSConfiguration.makeClientConfiguration()
        configuration.minimumTLSVersion = .tlsv12
        configuration.applicationProtocols = ["http/1.1"]
        configuration.trustRoots = settings.trustRoots
        if let file = settings.extraTrustRootsFile, !file.isEmpty {
            do {
                configuration.additionalTrustRoots = [.certificates(try NIOSSLCertificate.fromPEMFile(file))]
            } catch {
                // Public receivers still work, so this does not stop the node.
                Logger(label: "roost.webhooks").warning(
                    "Ignoring SSL_CERT_FILE: cannot read PEM certificates from it",
                    metadata: ["file": "\(file)", "error": "\(error)"])
            }
        }
        if !settings.authorities.isEmpty {
            configuration.additionalTrustRoots.append(.certificates(settings.authorities))
        }
        configuration.shutdownTimeout = .seconds(1)
        self.configuration = configuration
    }

    func context(making threads: NIOThreadPool) async throws -> NIOSSLContext {
        if let context = self.made.withLockIfAvailable({ $0 }) ?? nil { return context }
        return try await threads.runIfActive {
            try self.made.withLock { made in
                let context = try made ?? self.make()
                made = context
                return context
            }
        }
    }

    private func make() throws -> NIOSSLContext {
        do {
            return try NIOSSLContext(configuration: self.configuration)
        } catch {
            throw HookFailure("Cannot read the system's CA certificates: \(error).")
        }
    }
}
