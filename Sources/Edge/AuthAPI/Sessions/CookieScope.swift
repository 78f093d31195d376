import RouteKit

/// To which of a cluster's public addresses a browser sends one cookie. A page that goes from one of them to the next needs it
/// at all of them.
enum CookieScope: Sendable, Hashable {
    /// They are one host, whose ports share their cookies.
    case host
    /// They are names below this one.
    case domain(String)

    /// nil where no cookie is for all of them: they are of different sites, or only some use HTTPS.
    ///
    /// - Parameter origins: as browsers send them; at least one.
    init?(_ origins: [String]) {
        let parts = origins.map { $0.lowercased().split(separator: "/", omittingEmptySubsequences: true) }
        guard let scheme = parts.first?.first, parts.allSatisfy({ $0.count == 2 && $0[0] == scheme }) else {
            return nil
        }
        let hosts = Set(parts.map { Self.withoutPort($0[1]) })
        guard hosts.count > 1 else {
            self = .host
            return
        }
        // Numbers have no domain.
        guard hosts.allSatisfy({ $0.last?.isLetter ?? false }) else { return nil }
        let labels = hosts.map { $0.split(separator: ".").reversed() as [Substring] }
        let shared = labels.dropFirst().reduce(labels[0]) { shared, next in
            zip(shared, next).prefix { $0 == $1 }.map(\.0)
        }
        guard shared.count > 1 else { return nil }
        self = .domain(shared.reversed().joined(separator: "."))
    }

    private static func withoutPort(_ authority: Substring) -> Substring {
        guard let colon = authority.lastIndex(of: ":"), !authority.hasSuffix("]") else { return authority }
        return authority[..<colon]
    }
}
