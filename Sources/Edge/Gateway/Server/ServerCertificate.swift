import ClusterModel
import Foundation
import NIOSSL

/// A certificate chain and its key, loaded and checked.
struct ServerCertificate: Sendable {
    /// Says which file cannot be used, and why.
    struct Failure: Error, CustomStringConvertible {
        let description: String
    }

    let context: NIOSSLContext
    let startsAt: Timestamp
    let expiresAt: Timestamp
    /// Whether it came from ACME, not from files.
    let isManaged: Bool

    /// Reads the files, which blocks.
    init(_ files: GatewaySettings.TLSFiles) throws(Failure) {
        let chain = try Self.read(files.certificate, as: "a PEM certificate chain", NIOSSLCertificate.fromPEMBytes)
        guard !chain.isEmpty else { throw Failure(description: "\(files.certificate) holds no certificate") }
        let key = try Self.read(files.key, as: "an unencrypted PEM private key") {
            try NIOSSLPrivateKey(bytes: $0, format: .pem)
        }
        do {
            try self.init(chain, key: key, isManaged: false)
        } catch {
            throw Failure(
                description: "the key \(files.key) does not match the certificate \(files.certificate) (\(error))")
        }
    }

    /// Both are PEM.
    init(managed chain: String, key: String) throws {
        try self.init(
            NIOSSLCertificate.fromPEMBytes(Array(chain.utf8)),
            key: NIOSSLPrivateKey(bytes: Array(key.utf8), format: .pem),
            isManaged: true)
    }

    private init(_ chain: [NIOSSLCertificate], key: NIOSSLPrivateKey, isManaged: Bool) throws {
        guard let leaf = chain.first else { throw Failure(description: "the chain holds no certificate") }
        var configuration = TLSConfiguration.makeServerConfiguration(
            certificateChain: chain.map { .certificate($0) }, privateKey: .privateKey(key))
        configuration.minimumTLSVersion = .tlsv12
        configuration.applicationProtocols = ["h2", "http/1.1"]
        self.context = try NIOSSLContext(configuration: configuration)
        self.startsAt = Timestamp(milliseconds: Int64(leaf.notValidBefore) * 1_000)
        self.expiresAt = Timestamp(milliseconds: Int64(leaf.notValidAfter) * 1_000)
        self.isManaged = isManaged
    }

    private static func read<Value>(
        _ path: String, as kind: String, _ parse: ([UInt8]) throws -> Value
    ) throws(Failure) -> Value {
        let bytes: [UInt8]
        do {
            bytes = Array(try Data(contentsOf: URL(fileURLWithPath: path)))
        } catch {
            throw Failure(description: "cannot read \(path): \(error.localizedDescription)")
        }
        guard !bytes.isEmpty else { throw Failure(description: "\(path) is empty") }
        do {
            return try parse(bytes)
        } catch {
            throw Failure(description: "\(path) is not \(kind) (\(error))")
        }
    }
}
