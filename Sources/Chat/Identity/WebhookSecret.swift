import ClusterModel

/// The secrets of outgoing webhooks, in the form of Standard Webhooks.
package enum WebhookSecret {
    package static let prefix = "whsec_"
    /// Divisible by three: receivers' decoders insist on padding where it is not.
    package static let byteCount = 24

    package static func text(_ bytes: [UInt8]) -> String {
        precondition(bytes.count >= Self.byteCount, "a secret of \(bytes.count) bytes")
        return Self.prefix + Base64.encode(bytes.prefix(Self.byteCount), .standard)
    }
}
