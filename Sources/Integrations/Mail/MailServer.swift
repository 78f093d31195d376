import ClusterModel
import Foundation

/// Where mails go: `--mail-url`.
package enum MailServer: Sendable, Hashable, CustomStringConvertible {
    package struct SMTP: Sendable, Hashable {
        /// An IPv6 address has its brackets.
        package let host: String
        package let port: UInt16
        package let user: String?
        /// `smtps://`: TLS starts with the connection.
        package let hasImplicitTLS: Bool

        var scheme: String { self.hasImplicitTLS ? "smtps" : "smtp" }

        var isLoopback: Bool { MailServer.isLoopback(self.host) }
    }

    package struct Invalid: Error, Equatable {
        /// Does not quote the URL, which may hold a password.
        package let reason: String
    }

    case smtp(SMTP)
    case folder(String)

    package init(_ url: String) throws(Invalid) {
        let invalid = Invalid(reason: "the URL is not smtp://[USER@]HOST[:PORT], smtps://… or file:///DIR")
        if url.hasPrefix("file:///") {
            let path = String(url.dropFirst("file://".count))
            self = .folder(path.removingPercentEncoding ?? path)
            return
        }
        guard let scheme = ["smtp://", "smtps://"].first(where: url.hasPrefix) else { throw invalid }
        var rest = url.dropFirst(scheme.count)
        if rest.hasSuffix("/") { rest.removeLast() }
        // Not `URLParts`: many providers use an address as the user name, and people do not escape its characters.
        let authority = URLAuthority(String(rest))
        guard authority.user?.contains(":") != true else {
            throw Invalid(reason: "the URL must not contain a password; set ROOST_MAIL_PASSWORD")
        }
        let user = authority.user.map { $0.removingPercentEncoding ?? "" }
        let hasImplicitTLS = scheme == "smtps://"
        let host = authority.host
        let isName = !host.isEmpty && host.allSatisfy { $0.isLetter || $0.isNumber || "-._".contains($0) }
        guard let port = UInt16(authority.port ?? (hasImplicitTLS ? "465" : "587")), port > 0, user != "",
            isName || authority.hasIPv6Host
        else { throw invalid }
        self = .smtp(SMTP(host: host.lowercased(), port: port, user: user, hasImplicitTLS: hasImplicitTLS))
    }

    static func isLoopback(_ host: String) -> Bool {
        let parts = host.split(separator: ".", omittingEmptySubsequences: false)
        return ["localhost", "[::1]"].contains(host)
            || (parts.count == 4 && parts[0] == "127" && parts.allSatisfy { UInt8($0) != nil })
    }

    package var description: String {
        switch self {
        case .folder(let path): "file://\(path)"
        case .smtp(let smtp): "\(smtp.scheme)://\(smtp.user.map { "\($0)@" } ?? "")\(smtp.host):\(smtp.port)"
        }
    }
}
