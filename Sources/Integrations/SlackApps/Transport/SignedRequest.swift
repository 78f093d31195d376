import ClusterModel
import Crypto
import FoundationEssentials

/// A payload as the HTTP request that Slack would send.
struct SignedRequest: Sendable {
    let body: [UInt8]
    private let unsignedHeaders: [(String, String)]

    init(_ payload: AppPayload) {
        let form = [("Content-Type", "application/x-www-form-urlencoded")]
        switch payload {
        case .event(let json, let retry):
            self.body = json
            let retryHeaders = retry.map {
                [("X-Slack-Retry-Num", "\($0.number)"), ("X-Slack-Retry-Reason", $0.reason)]
            }
            self.unsignedHeaders = [("Content-Type", "application/json")] + (retryHeaders ?? [])
        case .command(let fields):
            let pairs = fields.map { Self.formPair($0.name, $0.value.utf8) }
            self.body = Array(pairs.joined(separator: [UInt8(ascii: "&")]))
            self.unsignedHeaders = form
        case .interaction(let json), .suggestion(let json):
            self.body = Self.formPair("payload", json)
            self.unsignedHeaders = form
        }
    }

    /// - Parameter seconds: since 1970. Apps reject a request whose time is five minutes off.
    func headers(signedWith secret: String, at seconds: Int = Int(Date().timeIntervalSince1970)) -> [(String, String)] {
        var code = HMAC<SHA256>(key: SymmetricKey(data: Array(secret.utf8)))
        code.update(data: Array("v0:\(seconds):".utf8))
        code.update(data: self.body)
        let signature = Hexadecimal.text(code.finalize())
        return self.unsignedHeaders + [
            ("Accept", "application/json, */*"), ("X-Slack-Request-Timestamp", "\(seconds)"),
            ("X-Slack-Signature", "v0=\(signature)"),
        ]
    }

    private static func formPair(_ name: String, _ value: some Sequence<UInt8>) -> [UInt8] {
        let digits = Array("0123456789ABCDEF".utf8)
        var pair = Array("\(name)=".utf8)
        for byte in value {
            switch Unicode.Scalar(byte) {
            case "a"..."z", "A"..."Z", "0"..."9", "-", "_", ".": pair.append(byte)
            case " ": pair.append(UInt8(ascii: "+"))
            default: pair += [UInt8(ascii: "%"), digits[Int(byte >> 4)], digits[Int(byte & 15)]]
            }
        }
        return pair
    }
}
