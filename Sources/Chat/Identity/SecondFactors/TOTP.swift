import ChatModel
import ClusterModel
import Crypto

/// Time-based codes (RFC 6238) as authenticator apps make them: SHA-1, six digits, 30 seconds.
package enum TOTP {
    private static let stepMilliseconds: Int64 = 30_000
    private static let digits = 6

    package static func newKey() -> TOTPKey {
        TOTPKey(id: .random(in: .min ... .max), secret: (0..<TOTPKey.secretBytes).map { _ in .random(in: 0...255) })
    }

    static func step(at time: Timestamp) -> UInt64 { UInt64(max(time.milliseconds, 0) / Self.stepMilliseconds) }

    static func code(secret: [UInt8], step: UInt64) -> String {
        let counter = withUnsafeBytes(of: step.bigEndian) { Array($0) }
        let mac = Array(HMAC<Insecure.SHA1>.authenticationCode(for: counter, using: SymmetricKey(data: secret)))
        let offset = Int(mac[19] & 0x0F)
        let number = mac[offset..<offset + 4].reduce(UInt32(0)) { $0 << 8 | UInt32($1) } & 0x7FFF_FFFF
        let text = String(number % 1_000_000)
        return String(repeating: "0", count: Self.digits - text.count) + text
    }

    /// The step that has this code, with one step of tolerance. If two have it, the later one, so that it works once.
    static func step(of code: [UInt8], secret: [UInt8], at now: Timestamp) -> UInt64? {
        let current = Self.step(at: now)
        return (max(current, 1) - 1...current + 1)
            .filter { ConstantTime.equal(Array(Self.code(secret: secret, step: $0).utf8), code) }.last
    }

    /// The secret in base 32 (RFC 4648). Its 160 bits need no padding.
    package static func text(of key: TOTPKey) -> String {
        let alphabet = Array("ABCDEFGHIJKLMNOPQRSTUVWXYZ234567")
        var text = ""
        var (buffer, bits) = (0, 0)
        for byte in key.secret {
            buffer = (buffer << 8 | Int(byte)) & 0xFFFF
            bits += 8
            while bits >= 5 {
                bits -= 5
                text.append(alphabet[buffer >> bits & 31])
            }
        }
        return text
    }

    /// What an authenticator app reads from the QR code.
    package static func url(of key: TOTPKey, issuer: String, account: String) -> String {
        // A long name would make the QR code too dense for a phone's camera.
        let issuer = Self.escape(issuer.prefix(bytes: 48))
        return "otpauth://totp/\(issuer):\(Self.escape(account))?secret=\(Self.text(of: key))&issuer=\(issuer)"
            + "&algorithm=SHA1&digits=\(Self.digits)&period=\(Self.stepMilliseconds / 1_000)"
    }

    /// Some apps decode the URL before they split it, so delimiters become spaces.
    private static func escape(_ text: String) -> String {
        let bytes = text.utf8.map { ":/?#&=%+;".utf8.contains($0) ? UInt8(ascii: " ") : $0 }
        return PercentCode.encode(String(decoding: bytes, as: UTF8.self))
    }
}
