import HTTPTypes
import Hummingbird
import RouteKit
import UseCases

/// The end of a refresh token, in a cookie that no script can read. The page of a node keeps the rest.
///
/// Neither part is good without the other. What a script takes from the page's storage is worth nothing elsewhere, and
/// a cookie that outlives a sign-out without a network is useless to the next person.
struct SessionCookie: Sendable {
    /// Characters of the token: 144 of the 256 bits of its MAC.
    private static let length = 24
    private static let path = "/auth"
    /// Cookies of one name that a browser may have for several domains.
    private static let valuesMax = 4
    /// Must outlast the grace period in which a client may retry a refresh.
    private static let previousSeconds: Int64 = 60

    /// The first is the one that is set. The others were, while the cluster had other addresses.
    private let names: [String]
    private let domain: String?
    private let isSecure: Bool

    /// nil unless a page of this very node asks, or one of another node whose cookies come here too: elsewhere a browser
    /// would not send the cookie back.
    ///
    /// - Parameters:
    ///   - nodes: the public addresses; a page of one of them may go to all others.
    ///   - cluster: tells this cluster's cookie from those of others that share its domain.
    ///   - isHTTPS: whether a trusted proxy received the request over TLS.
    init?(_ request: Request, _ nodes: NodeOrigins, cluster: String, isHTTPS: Bool = false) {
        let origins = request.headers[values: .origin]
        guard let host = request.head.authority, let origin = origins.first, origins.count == 1 else { return nil }
        let isOwn = OriginRule(allowed: []).admits(origins: origins, host: host)
        // A browser has one cookie of a name for all ports of a machine.
        let port = host.split(separator: ":").last.flatMap { UInt16($0) }
        let ownName = port.map { "roost-\($0)" } ?? "roost"
        self.isSecure = isHTTPS || origin.lowercased().hasPrefix("https://")
        if nodes.all.count > 1, nodes.admits(origin) {
            guard let scope = CookieScope(nodes.all) else { return nil }
            self.names = ["roost-\(cluster)", ownName]
            self.domain = if case .domain(let name) = scope { name } else { nil }
        } else {
            guard isOwn else { return nil }
            self.names = [ownName]
            self.domain = nil
        }
    }

    /// What the page gets of a token, and the field that sets the rest.
    func split(_ token: String) -> (rest: String, field: String) {
        let seconds = ChatActions.sessionMilliseconds / 1_000
        return (String(token.dropLast(Self.length)), self.field(String(token.suffix(Self.length)), seconds: seconds))
    }

    /// A `Set-Cookie` value that keeps the end of the previous token. If a page reloads before it reads the response,
    /// the browser has the new cookie while the page still stores the previous token's first part.
    ///
    /// - Parameter hasKey: a refresh with an idempotency key may be retried for as long as the session lasts.
    func keeping(used token: String, hasKey: Bool = false) -> String {
        let seconds: Int64 = hasKey ? ChatActions.sessionMilliseconds / 1_000 : Self.previousSeconds
        return self.field(String(token.suffix(Self.length)), seconds: seconds, name: self.previousName)
    }

    private var previousName: String { "\(self.names[0])-previous" }

    /// The whole tokens that it may be, by what the browser has sent.
    func join(_ rest: String, _ request: Request) -> [String] {
        (self.values(in: request) + Self.values(of: [self.previousName], in: request)).map { rest + $0 }
    }

    /// The field that deletes the cookie; nil where there is none.
    func removal(_ request: Request) -> String? {
        self.values(in: request).isEmpty ? nil : self.field("", seconds: 0)
    }

    // MARK: Domains

    /// Browsers refuse cookies for domains below which strangers have names, such as `github.io`, and only they know which those
    /// are. So the page asks for a cookie that says nothing before anybody signs in.
    ///
    /// - Returns: the field that sets it; nil where the session's cookie needs no trial.
    static func trial(_ nodes: NodeOrigins, cluster: String) -> String? {
        guard nodes.all.count > 1, case .domain(let domain) = CookieScope(nodes.all) else { return nil }
        let isSecure = nodes.all[0].hasPrefix("https://")
        return
            "\(Self.trialName(cluster))=1; Path=\(Self.path); Max-Age=86400; HttpOnly; SameSite=Strict; Domain=\(domain)"
            + (isSecure ? "; Secure" : "")
    }

    private static func trialName(_ cluster: String) -> String { "roost-\(cluster)-trial" }

    /// Whether the browser sends cookies of this domain back.
    func isTaken(_ request: Request, cluster: String) -> Bool {
        self.domain == nil || !Self.values(of: [self.names[0], Self.trialName(cluster)], in: request).isEmpty
    }

    private func values(in request: Request) -> [String] { Self.values(of: self.names, in: request) }

    private static func values(of names: [String], in request: Request) -> [String] {
        var values: [String] = []
        for field in request.headers[values: .cookie] {
            for pair in field.split(separator: ";") {
                let parts = pair.split(separator: "=", maxSplits: 1)
                guard parts.count == 2, names.contains(String(parts[0].drop(while: { $0 == " " }))) else { continue }
                values.append(String(parts[1]))
            }
        }
        return Array(values.prefix(Self.valuesMax))
    }

    private func field(_ value: String, seconds: Int64, name: String? = nil) -> String {
        "\(name ?? self.names[0])=\(value); Path=\(Self.path); Max-Age=\(seconds); HttpOnly; SameSite=Strict"
            + (self.domain.map { "; Domain=\($0)" } ?? "") + (self.isSecure ? "; Secure" : "")
    }
}
