import ClusterModel
import Crypto

/// `Sec-WebSocket-Accept`: proof that the handshake was understood (RFC 6455, section 4.2.2). SHA-1 is not there
/// for security.
enum WebSocketAccept {
    private static let salt = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11"

    static func value(for key: String) -> String {
        Base64.encode(Array(Insecure.SHA1.hash(data: Array((key + Self.salt).utf8))), .standard, padded: true)
    }
}
