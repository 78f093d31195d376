import ChatService
import ClientProtocol
import ClusterModel
import Deployment
import Foundation
import Gateway
import JSON
import NIOCore
import NIOPosix
import NIOSSL
import RoostNode
import RouteKit
import Routing

/// The certificate for clients: the one in the files, and the one that the node serves.
struct CertificateCheck: DoctorCheck {
    let name = "certificate"
    let about = """
        Warns if less than 14 days and less than a quarter of the certificate's lifetime are left, if the node serves \
        another one, or of plain HTTP on a public address. Fails at half that time, or if the certificate is not \
        valid yet, or not the key's.
        """

    private static let managedAdvice = "The node's log says why it is not renewed."

    func run(_ subject: DoctorSubject) async throws -> [Finding] {
        let settings = subject.settings
        guard !subject.lacksCertificate else { return [] }
        var served: NIOSSLCertificate?
        if let running = subject.running, running.isFromRoost, running.origin.hasPrefix("https:") {
            served = try await Self.certificate(at: settings.listen.dialable)
        }
        guard let files = settings.tls else {
            if let served { return [Self.validity(of: served, advice: Self.managedAdvice)] }
            let isLocal = ["localhost", "::1"].contains(settings.listen.host) || settings.listen.host.hasPrefix("127.")
            guard !isLocal, subject.running != nil, settings.trustedProxies.networks.isEmpty else { return [] }
            let advice = "Turn on TLS, or name your proxy in --trusted-proxies. See docs/admin/tls-and-proxies.md."
            return [.warning("\(settings.listen) accepts passwords over plain HTTP.", advice: advice)]
        }
        let leaf: NIOSSLCertificate
        do {
            leaf = try Self.load(files.certificate, key: files.key)
        } catch {
            let advice = "Give --tls-cert a PEM certificate chain, and --tls-key its unencrypted key."
            return [.failure(error.description, advice: advice)]
        }
        // The certificate from ACME replaces the files, so their dates no longer matter.
        if settings.acme != nil, let served, served != leaf {
            return [Self.validity(of: served, advice: Self.managedAdvice)]
        }
        var findings = [Self.validity(of: leaf, advice: "Renew it. The node reloads the files by itself.")]
        if settings.acme != nil, served != nil {
            let advice = "After an upgrade, run 'roost ctl upgrade finalize'. Otherwise, the node's log says why."
            findings.append(.warning("The node has no certificate from ACME yet.", advice: advice))
        } else if let served, served != leaf {
            let reload =
                Installation.current.kind == .package ? "Run 'sudo systemctl reload roost'" : "Send the node SIGHUP"
            let advice = "\(reload). If it keeps the old certificate, its log says why."
            findings.append(.warning("The node serves another certificate than \(files.certificate).", advice: advice))
        }
        return findings
    }

    private static func load(_ path: String, key keyPath: String) throws(NodeFailure) -> NIOSSLCertificate {
        guard let chain = try? NIOSSLCertificate.fromPEMFile(path), let leaf = chain.first else {
            throw NodeFailure("\(path) is not a readable certificate chain.")
        }
        // From bytes, because BoringSSL would prompt for the passphrase of a file.
        guard let bytes = FileManager.default.contents(atPath: keyPath),
            let key = try? NIOSSLPrivateKey(bytes: Array(bytes), format: .pem)
        else { throw NodeFailure("\(keyPath) is not a readable private key.") }
        let configuration = TLSConfiguration.makeServerConfiguration(
            certificateChain: chain.map { .certificate($0) }, privateKey: .privateKey(key))
        guard (try? NIOSSLContext(configuration: configuration)) != nil else {
            throw NodeFailure("The key \(keyPath) does not match the certificate \(path).")
        }
        return leaf
    }

    private static func validity(of certificate: NIOSSLCertificate, advice: String) -> Finding {
        func text(_ seconds: Int) -> String { CalendarTime(Timestamp(milliseconds: Int64(seconds) * 1_000)).text }
        let (start, end, now) = (certificate.notValidBefore, certificate.notValidAfter, time(nil))
        guard now >= start else {
            return .failure("The certificate is not valid before \(text(start)).", advice: "Check the clock.")
        }
        guard now < end else { return .failure("The certificate expired at \(text(end)).", advice: advice) }
        let times = [start, end].map { Timestamp(milliseconds: Int64($0) * 1_000) }
        if let kind = WarningKind(certificateFrom: times[0], to: times[1], at: .wallClock) {
            let message = "The certificate expires soon, at \(text(end))."
            return Finding(status: kind.severity == .fault ? .failure : .warning, message: message, advice: advice)
        }
        return .ok("The certificate is valid until \(text(end)).")
    }

    /// Starts a handshake and ends it once the server has shown its certificate.
    private static func certificate(at address: PeerAddress) async throws -> NIOSSLCertificate? {
        let (certificates, sink) = AsyncStream.makeStream(of: NIOSSLCertificate.self)
        var configuration = TLSConfiguration.makeClientConfiguration()
        configuration.certificateVerification = .noHostnameVerification
        configuration.trustRoots = .certificates([])
        let context = try NIOSSLContext(configuration: configuration)
        let bootstrap = ClientBootstrap(group: MultiThreadedEventLoopGroup.singleton).channelInitializer { channel in
            channel.eventLoop.makeCompletedFuture {
                let handler = try NIOSSLClientHandler(
                    context: context, serverHostname: nil,
                    customVerificationCallback: { chain, verdict in
                        if let leaf = chain.first { sink.yield(leaf) }
                        verdict.succeed(.certificateVerified)
                    })
                try channel.pipeline.syncOperations.addHandler(handler)
            }
        }
        let channel = try await bootstrap.connect(host: address.host, port: Int(address.port)).get()
        defer { channel.close(promise: nil) }
        channel.closeFuture.whenComplete { _ in sink.finish() }
        return await certificates.first { _ in true }
    }
}
