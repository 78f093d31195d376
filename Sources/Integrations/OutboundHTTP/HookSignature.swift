import ChatService
import ClusterModel
import Crypto
import FoundationEssentials

/// What a receiver checks: Standard Webhooks 1.0, and beside it the header that GitHub's receivers know.
struct HookSignature: Sendable {
    private static let prefix = "whsec_"

    /// Keyed once, and copied for each post.
    private let standard: [HMAC<SHA256>]
    private let plain: HMAC<SHA256>

    /// - Parameter secrets: the newest first.
    /// - Throws: where there is no secret, or one is not `whsec_` and Base64.
    init(secrets: [String]) throws(HookFailure) {
        guard let newest = secrets.first else { throw .malformedSecret }
        self.standard = try secrets.map { secret throws(HookFailure) in
            guard secret.hasPrefix(Self.prefix),
                let key = Data(base64Encoded: String(secret.dropFirst(Self.prefix.count))), !key.isEmpty
            else { throw .malformedSecret }
            return HMAC(key: SymmetricKey(data: key))
        }
        self.plain = HMAC(key: SymmetricKey(data: Array(newest.utf8)))
    }

    /// - Parameter seconds: since 1970. Receivers refuse a post whose time is minutes off.
    func headers(of post: OutgoingPost, at seconds: Int) -> [(String, String)] {
        let time = String(seconds)
        let signed = Array("\(post.id).\(time).".utf8) + post.body
        let signatures = self.standard.map { code in
            var code = code
            code.update(data: signed)
            return "v1," + code.finalize().withUnsafeBytes { Data($0) }.base64EncodedString()
        }
        var plain = self.plain
        plain.update(data: post.body)
        return [
            ("webhook-id", post.id), ("webhook-timestamp", time),
            ("webhook-signature", signatures.joined(separator: " ")),
            ("X-Hub-Signature-256", "sha256=" + Hexadecimal.text(plain.finalize())),
        ]
    }
}
