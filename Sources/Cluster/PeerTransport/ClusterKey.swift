// The one secret that all nodes share, and its text form.

import ClusterModel
import Crypto

/// The cluster key: 32 random bytes from which every node derives the cluster's certificate authority.
///
/// Who holds it can speak as any node. It is never sent, never logged and never part of an error; the
/// `fingerprint` may be shown.
package struct ClusterKey: Sendable, Equatable {
    package static let byteCount = 32
    /// In front of the text form. The number changes with the derivation.
    static let prefix = "roost-key-v1:"

    let bytes: [UInt8]

    /// - Parameter bytes: Exactly 32.
    init(bytes: [UInt8]) {
        precondition(bytes.count == Self.byteCount, "a cluster key of \(bytes.count) bytes")
        self.bytes = bytes
    }

    /// A new key from the system's random numbers.
    package static func generate() -> ClusterKey {
        var system = SystemRandomNumberGenerator()
        return ClusterKey(bytes: (0..<Self.byteCount).map { _ in UInt8.random(in: .min ... .max, using: &system) })
    }

    /// - Parameter text: `roost-key-v1:` and 43 digits of unpadded base64url; white space around it is ignored.
    /// - Returns: nil for anything else, a second spelling of the same bytes included.
    package init?(text: some StringProtocol) {
        let digits = text.utf8.drop(while: Self.isWhiteSpace).reversed().drop(while: Self.isWhiteSpace).reversed()
        guard digits.starts(with: Self.prefix.utf8) else { return nil }
        guard let bytes = Base64.decode(digits.dropFirst(Self.prefix.utf8.count), .url) else { return nil }
        guard bytes.count == Self.byteCount else { return nil }
        self.bytes = bytes
    }

    /// What `init(text:)` reads. A secret.
    package var text: String { Self.prefix + Base64.encode(self.bytes, .url) }

    /// 16 hexadecimal digits that tell two keys apart and say nothing of their bytes.
    package var fingerprint: String {
        Hexadecimal.text(SHA256.hash(data: Array("roost key fingerprint v1".utf8) + self.bytes).prefix(8))
    }

    private static func isWhiteSpace(_ byte: UInt8) -> Bool {
        byte == UInt8(ascii: " ") || (0x09...0x0D).contains(byte)
    }
}

extension ClusterKey: CustomStringConvertible, CustomReflectable {
    /// The fingerprint: a key that slips into a log line must not be one.
    package var description: String { "cluster key \(self.fingerprint)" }
    package var customMirror: Mirror { Mirror(self, children: [:]) }
}
