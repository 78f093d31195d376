import ChatService
import Crypto
import FoundationEssentials

/// What a receiver checks: Standard Webhooks 1.0, and beside it the header that GitHub's receivers know.
package enum HookSignature {
    private static let prefix = "whsec_"

    /// - Parameter seconds: since 1970. Receivers refuse a post whose time is minutes off.
    /// - Throws: where there is no secret, or one is not `whsec_` and Base64.
    static func headers(of post: OutgoingPost, at seconds: Int) throws(HookFailure) -> [(String, String)] {
        guard let newest = post.secrets.first else { throw .malformedSecret }
        var signatures: [String] = []
        for secret in post.secrets {
            guard secret.hasPrefix(self.prefix),
                let key = Data(base64Encoded: String(secret.dropFirst(self.prefix.count))),
                !key.isEmpty
            else { throw .malformedSecret }
            var code = HMAC<SHA256>(key: SymmetricKey(data: key))
            code.update(data: Array("\(post.id).\(seconds).".utf8))
            code.update(data: post.body)
            signatures.append("v1," + code.finalize().withUnsafeBytes { Data($0) }.base64EncodedString())
        }
        let plain = HMAC<SHA256>.authenticationCode(for: post.body, using: SymmetricKey(data: Array(newest.utf8)))
        return [
            ("webhook-id", post.id), ("webhook-timestamp", "\(seconds)"),
            ("webhook-signature", signatures.joined(separator: " ")),
            ("X-Hub-Signature-256", "sha256=" + plain.withUnsafeBytes { $0.hexadecimal }),
        ]
    }
}

extension UnsafeRawBufferPointer {
    fileprivate var hexadecimal: String {
        let digits = Array("0123456789abcdef".utf8)
        return String(unsafeUninitializedCapacity: 2 * self.count) { text in
            for (place, byte) in self.enumerated() {
                text[2 * place] = digits[Int(byte >> 4)]
                text[2 * place + 1] = digits[Int(byte & 15)]
            }
            return 2 * self.count
        }
    }
}
