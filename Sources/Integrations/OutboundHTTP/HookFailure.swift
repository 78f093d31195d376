import Deployment
import Glibc
import NIOCore
import NIOHTTP1
import NIOSSL

/// Why a post got no answer, in a sentence for the hook's owner.
package struct HookFailure: Error, Hashable {
    let sentence: String

    package init(_ sentence: String) { self.sentence = sentence }

    /// For a sentence that names an option of the node.
    init(advising sentence: String) { self.sentence = Installation.current.fitting(sentence) }

    static let malformedSecret = HookFailure("The webhook's secret must be whsec_ followed by Base64.")
    static let unencrypted = HookFailure(
        advising: "The URL must begin with https://. An operator can allow plain HTTP with --webhook-allow.")
    static let stopping = HookFailure("The server shut down before the response arrived.")

    static func timeout(_ time: TimeAmount) -> HookFailure {
        let seconds = Double(time.nanoseconds) / 1e9
        let number = seconds == seconds.rounded() ? "\(Int(seconds))" : "\(seconds)"
        return HookFailure("No response within \(number) seconds.")
    }

    static func closed(by host: HookTarget.Host) -> HookFailure {
        HookFailure("\(host) closed the connection without a response.")
    }

    /// What the network says.
    init(_ error: any Error, from host: HookTarget.Host) {
        self =
            switch error {
            case let failure as HookFailure: failure
            case let failure as ProxyFailure: HookFailure(failure.sentence)
            case let error as IOError: Self.network(error.errnoCode, host)
            case HTTPParserError.headerOverflow: HookFailure("The response headers from \(host) are too large.")
            case is HTTPParserError, is NIOHTTPDecoderError: HookFailure("\(host) sent an invalid HTTP/1.1 response.")
            case NIOSSLError.uncleanShutdown, is ChannelError: .closed(by: host)
            case is NIOSSLError, is NIOSSLExtraError, is BoringSSLError:
                HookFailure("The TLS handshake with \(host) failed.")
            default: HookFailure("The connection to \(host) failed.")
            }
    }

    /// A failure of a connection, which names the proxy if that carries it.
    init(_ error: any Error, from host: HookTarget.Host, through proxy: OutgoingProxy?) {
        let route = error is ProxyFailure ? nil : proxy.map { " The request went through \($0)." }
        self.init(HookFailure(error, from: host).sentence + (route ?? ""))
    }

    private static func network(_ code: CInt, _ host: HookTarget.Host) -> HookFailure {
        switch code {
        case ECONNREFUSED: HookFailure("\(host) refused the connection.")
        case ECONNRESET, EPIPE: .closed(by: host)
        case EHOSTUNREACH, ENETUNREACH, EADDRNOTAVAIL, EAFNOSUPPORT:
            HookFailure("\(host) is unreachable from this server.")
        case EMFILE, ENFILE: HookFailure("This server has too many open connections.")
        default: HookFailure("The connection to \(host) failed.")
        }
    }

    /// BoringSSL says only that a certificate was refused; its dates say more.
    init(refusing certificate: NIOSSLCertificate, of host: HookTarget.Host, at seconds: Int) {
        if certificate.notValidAfter < seconds {
            self.init("The certificate of \(host) has expired.")
        } else if certificate.notValidBefore > seconds {
            self.init("The certificate of \(host) is not valid yet.")
        } else {
            self.init("The certificate of \(host) is not signed by a trusted certificate authority.")
        }
    }
}
