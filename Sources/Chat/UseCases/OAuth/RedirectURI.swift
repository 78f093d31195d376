import ChatModel
import ClusterModel

/// Where a browser may take an authorization code: an `https` URL, `http` on the person's own computer, or an app's scheme.
package struct RedirectURI: Sendable {
    package static let rule =
        "must be an https URL, an http URL of 127.0.0.1, [::1] or localhost, or have an app's own scheme, "
        + "with at most \(OAuthClient.urlBytesMax) ASCII characters and no fragment"

    /// A browser handles these itself, or hands them to the system instead of an app.
    private static let refusedSchemes: Set<String> = [
        "about", "blob", "brave", "chrome", "content", "data", "devtools", "edge", "facetime", "file", "filesystem",
        "ftp", "ftps", "intent", "jar", "javascript", "mailto", "microsoft-edge", "opera", "resource", "search-ms",
        "smb", "sms", "tel", "vbscript", "view-source", "vivaldi", "ws", "wss",
    ]
    private static let refusedPrefixes = ["chrome-", "moz-", "ms-", "safari-", "x-safari-", "googlechrome"]

    package let text: String
    private let scheme: String
    /// In lower case, without the port. nil for an app's scheme.
    private let host: String?
    /// What follows the host and the port.
    let rest: Substring

    package init?(_ text: String) {
        guard text.utf8.count <= OAuthClient.urlBytesMax,
            text.utf8.allSatisfy({ (0x21...0x7E).contains($0) && !"#\\\"<>".utf8.contains($0) }),
            let colon = text.firstIndex(of: ":"), text.first?.isLetter == true,
            text[..<colon].allSatisfy({ $0.isLetter || $0.isNumber || "+-.".contains($0) })
        else { return nil }
        let (scheme, tail) = (text[..<colon].lowercased(), text[text.index(after: colon)...])
        (self.text, self.scheme) = (text, scheme)
        guard scheme == "https" || scheme == "http" else {
            guard !tail.isEmpty, !Self.refusedSchemes.contains(scheme),
                !Self.refusedPrefixes.contains(where: { scheme.hasPrefix($0) })
            else { return nil }
            (self.host, self.rest) = (nil, tail)
            return
        }
        guard tail.hasPrefix("//"), let url = URLParts(text), Self.isUnambiguous(url.authority) else { return nil }
        (self.host, self.rest) = (url.authority.host.lowercased(), url.rest[...])
        guard scheme == "https" || self.isLoopback else { return nil }
    }

    /// Whether a browser would read the same host.
    private static func isUnambiguous(_ authority: URLAuthority) -> Bool {
        let host = authority.host
        let isName = !host.isEmpty && host.allSatisfy { $0.isLetter || $0.isNumber || ".-_".contains($0) }
        return (isName || authority.hasIPv6Host && !host.contains(".")) && authority.user == nil
            && (authority.port == nil || authority.portNumber != nil)
    }

    package var isWeb: Bool { self.host != nil }
    var isEncrypted: Bool { self.scheme == "https" }
    private var isLoopback: Bool { ["127.0.0.1", "[::1]", "localhost"].contains(self.host ?? "") }

    /// Any program on the person's device could receive the code.
    package var isLocal: Bool { self.isLoopback || !self.isWeb }

    /// What the person is shown. An app chooses what follows its scheme, so that proves nothing.
    package var destination: String { self.host ?? self.scheme + ":" }

    /// A program on the person's computer listens on whichever port is free (RFC 8252, 7.3).
    func matches(_ registered: RedirectURI) -> Bool {
        self.text == registered.text
            || self.isLoopback
                && (self.scheme, self.destination, self.rest)
                    == (registered.scheme, registered.destination, registered.rest)
    }
}
