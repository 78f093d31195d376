import ClusterModel
import Crypto
import HTTPTypes
import RouteKit

/// How GitHub shows that a payload is its own: an HMAC over the body, whose key is the secret that was entered there.
///
/// That secret is the webhook's token. A node keeps only the token's digest, but each request brings the token along.
struct HookSignature: Sendable {
    struct Mismatch: Error {}

    private static let start = "sha256="
    private let text: String

    /// - Returns: nil where there is none. Gitea sends an empty one when it has no secret.
    init?(_ headers: HTTPFields) {
        guard let text = headers[.hubSignature], text != Self.start else { return nil }
        self.text = text
    }

    func check(_ body: [UInt8], _ token: HookToken) throws(Mismatch) {
        let key = SymmetricKey(data: Array(token.description.utf8))
        guard let code = self.code, HMAC<SHA256>.isValidAuthenticationCode(code, authenticating: body, using: key)
        else {
            throw Mismatch()
        }
    }

    private var code: [UInt8]? {
        self.text.hasPrefix(Self.start) ? Hexadecimal.bytes(self.text.utf8.dropFirst(Self.start.utf8.count)) : nil
    }
}

extension HTTPField.Name {
    static let hubSignature = Self("X-Hub-Signature-256")!
}
