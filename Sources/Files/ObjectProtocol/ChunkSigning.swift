import ClusterModel
import Crypto

/// Signs the chunks of an `aws-chunked` body: each signature covers the one before it, and the first the request's.
package struct ChunkSigning: Sendable {
    private let scope: SigningScope
    private let key: SymmetricKey
    private var previous: String

    private static let emptyHash = Hexadecimal.text(SHA256.hash(data: []))

    init(scope: SigningScope, key: SymmetricKey, previous: String) {
        self.scope = scope
        self.key = key
        self.previous = previous
    }

    mutating func next(chunkHash: SHA256.Digest) -> String {
        self.sign("AWS4-HMAC-SHA256-PAYLOAD", "\(Self.emptyHash)\n\(Hexadecimal.text(chunkHash))")
    }

    /// - Parameter lines: the trailer's fields, each `name:value` and a line feed.
    mutating func last(trailer lines: String) -> String {
        self.sign("AWS4-HMAC-SHA256-TRAILER", Hexadecimal.text(SHA256.hash(data: Array(lines.utf8))))
    }

    private mutating func sign(_ kind: String, _ rest: String) -> String {
        self.previous = SigningScope.sign(
            "\(kind)\n\(self.scope.time)\n\(self.scope.text)\n\(self.previous)\n\(rest)", self.key)
        return self.previous
    }
}
