import NIOSSL
import Synchronization

/// `--ca-file`: the certificate authorities that all outgoing TLS connections trust in addition to the system's.
///
/// It is set once, before the first connection, because the HTTP clients live as long as the process.
package enum OutgoingTLS {
    private static let added = Mutex<[NIOSSLCertificate]>([])

    package static var authorities: [NIOSSLCertificate] { Self.added.withLock { $0 } }

    package static var configuration: TLSConfiguration {
        var configuration = TLSConfiguration.makeClientConfiguration()
        let authorities = Self.authorities
        if !authorities.isEmpty { configuration.additionalTrustRoots = [.certificates(authorities)] }
        return configuration
    }

    /// - Parameter path: a PEM file; nil adds nothing.
    package static func trust(_ path: String?) throws(UsageError) {
        guard let path else { return }
        let certificates = try Self.read(path)
        Self.added.withLock { $0 = certificates }
    }

    package static func add(_ certificates: [NIOSSLCertificate]) { Self.added.withLock { $0 += certificates } }

    package static func read(_ path: String) throws(UsageError) -> [NIOSSLCertificate] {
        guard let certificates = try? NIOSSLCertificate.fromPEMFile(path), !certificates.isEmpty else {
            throw UsageError("--ca-file: \(path) is not a readable file with certificates in PEM format")
        }
        return certificates
    }
}
