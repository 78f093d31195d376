import ChatModel
import ClusterModel
import Crypto

/// The framing of tokens that any node can check and none stores: a prefix, then a claim and its HMAC in base64url.
package struct TokenSigner: Sendable {
    package enum MACPosition: Sendable {
        case first
        case last
    }

    /// Gives the bytes that the MAC covers. They may add context that the token does not carry.
    package typealias Message = (_ claim: [UInt8]) -> [UInt8]

    private let key: SymmetricKey
    private let prefix: String
    private let claimBytes: ClosedRange<Int>
    private let macBytes: Int
    private let position: MACPosition

    /// - Parameter purpose: selects the key, so that a token of one kind is never valid as another.
    package init(
        _ secrets: ClusterSecrets, purpose: StaticString, prefix: String = "", claimBytes: ClosedRange<Int>,
        macBytes: Int = 16, mac position: MACPosition = .last
    ) {
        self.key = secrets.derivedKey(for: purpose)
        (self.prefix, self.claimBytes, self.macBytes, self.position) = (prefix, claimBytes, macBytes, position)
    }

    package func token(for claim: [UInt8], signing message: Message = { $0 }) -> String {
        let mac = Array(self.code(of: message(claim)).prefix(self.macBytes))
        return self.prefix + Base64.encode(self.position == .first ? mac + claim : claim + mac, .url)
    }

    /// - Returns: nil for a token that was not made with this key and message.
    package func claim(of token: String, signing message: Message = { $0 }) -> [UInt8]? {
        self.parse(token, signing: message).flatMap { $0.isAuthentic ? $0.claim : nil }
    }

    /// - Returns: nil for a malformed token.
    func parse(_ token: String, signing message: Message = { $0 }) -> (claim: [UInt8], isAuthentic: Bool)? {
        let text = token.utf8.dropFirst(self.prefix.utf8.count)
        let count = text.count * 3 / 4 - self.macBytes
        guard self.claimBytes.contains(count), token.utf8.starts(with: self.prefix.utf8),
            let bytes = Base64.decode(text, .url)
        else { return nil }
        let claim = Array(self.position == .first ? bytes.suffix(count) : bytes.prefix(count))
        let mac = self.position == .first ? bytes.dropLast(count) : bytes.dropFirst(count)
        return (claim, ConstantTime.equal(Array(self.code(of: message(claim)).prefix(self.macBytes)), Array(mac)))
    }

    /// The whole HMAC-SHA256.
    package func code(of message: [UInt8]) -> [UInt8] {
        Array(HMAC<SHA256>.authenticationCode(for: message, using: self.key))
    }
}
