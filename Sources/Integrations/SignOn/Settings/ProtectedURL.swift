import Foundation

/// Secrets and identities travel without TLS only on loopback.
package enum ProtectedURL {
    /// True for `https://`, and for `http://` to loopback. Also check the URLs that a provider's documents name.
    package static func isProtected(_ url: String) -> Bool {
        guard let parts = URLComponents(string: url), let host = parts.host, !host.isEmpty, parts.user == nil else {
            return false
        }
        let scheme = parts.scheme?.lowercased()
        return scheme == "https" || scheme == "http" && Self.isLoopback(host)
    }

    static func isLoopback(_ host: String) -> Bool {
        // A resolver reads a leading zero as octal, and looks up a number with a sign as a name.
        let numbers = host.split(separator: ".", omittingEmptySubsequences: false).map { part in
            UInt8(part).flatMap { String($0) == part ? $0 : nil }
        }
        return ["localhost", "[::1]", "::1"].contains(host.lowercased())
            || numbers.count == 4 && numbers[0] == 127 && !numbers.contains(nil)
    }
}
