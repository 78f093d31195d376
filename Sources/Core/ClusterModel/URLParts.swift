/// A URL of the form `scheme://user@host:port/path?query#fragment`, split at its delimiters (RFC 3986, section 3).
///
/// Nothing is validated, decoded or lowercased. Each caller decides which schemes, hosts and characters it accepts.
package struct URLParts: Sendable {
    package let scheme: String
    /// Everything between `://` and `rest`.
    package let authority: URLAuthority
    /// The path, query and fragment. Empty, or starting with `/`, `?` or `#`.
    package let rest: String

    /// - Returns: nil if `text` has no `://`.
    package init?(_ text: String) {
        // By bytes: as a Character, a delimiter followed by a combining mark would go unnoticed.
        guard let separator = text.utf8.firstRange(of: "://".utf8) else { return nil }
        let authority = text.utf8[separator.upperBound...].prefix { !"/?#".utf8.contains($0) }
        self.scheme = String(decoding: text.utf8[..<separator.lowerBound], as: UTF8.self)
        self.authority = URLAuthority(String(decoding: authority, as: UTF8.self))
        self.rest = String(decoding: text.utf8[authority.endIndex...], as: UTF8.self)
    }

    /// Whether the scheme is `http` or `https`, in lower case.
    package var isHTTP: Bool { self.scheme == "http" || self.scheme == "https" }
}

/// The `user@host:port` of a URL, as written.
package struct URLAuthority: Sendable {
    package let text: String
    /// What precedes the last `@`, including any password.
    package let user: String?
    /// An IPv6 address keeps its brackets.
    package let host: String
    /// What follows the first colon after the host. It may be empty, or not a number.
    package let port: String?

    package init(_ text: String) {
        let at = text.utf8.lastIndex(of: UInt8(ascii: "@"))
        let server = at.map { text.utf8[$0...].dropFirst() } ?? text.utf8[...]
        // The colons of an IPv6 address are within brackets.
        let bracket = server.lastIndex(of: UInt8(ascii: "]")) ?? server.startIndex
        let colon = server[bracket...].firstIndex(of: UInt8(ascii: ":"))
        self.text = text
        self.user = at.map { String(decoding: text.utf8[..<$0], as: UTF8.self) }
        self.host = String(decoding: server[..<(colon ?? server.endIndex)], as: UTF8.self)
        self.port = colon.map { String(decoding: server[$0...].dropFirst(), as: UTF8.self) }
    }

    /// The port, if it has only digits and is at most 65535.
    package var portNumber: UInt16? {
        self.port.flatMap { $0.utf8.allSatisfy { 0x30...0x39 ~= $0 } ? UInt16($0) : nil }
    }

    /// Whether the host is hexadecimal digits, colons and dots in brackets. It need not be a valid address.
    package var hasIPv6Host: Bool {
        let bytes = self.host.utf8
        return bytes.count > 2 && bytes.first == UInt8(ascii: "[") && bytes.last == UInt8(ascii: "]")
            && bytes.dropFirst().dropLast().allSatisfy("0123456789abcdefABCDEF:.".utf8.contains)
    }
}
