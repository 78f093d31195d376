import ChatModel
import HTTPTypes

/// One route of the REST API: what it states about itself, and its handler.
package struct RestRoute: Sendable {
    /// Who may call a route, and the scopes that their token needs. A person's token has all scopes, and a bot's never
    /// has `account`.
    package enum Access: Sendable, Hashable {
        /// Needs no token.
        case open
        /// Any valid token.
        case bearer(Scopes)
        /// Moderators and administrators.
        case moderator(Scopes)
        case admin(Scopes)

        package var scopes: Scopes {
            switch self {
            case .open: []
            case .bearer(let scopes), .moderator(let scopes), .admin(let scopes): scopes
            }
        }

        /// - Parameter role: nil without a token.
        func allows(_ role: Role?) -> Bool {
            switch self {
            case .open: true
            case .bearer: role != nil
            case .moderator: role.map { $0 >= .moderator } ?? false
            case .admin: role == .admin
            }
        }
    }

    /// What recognizes a retry by its `Idempotency-Key`.
    package enum Keying: Sendable, Hashable {
        /// The header is ignored, and a retry may act again. Use this for a request that is meant to act each time, and
        /// for a response that holds a secret, which must not be stored.
        case ignored
        /// The header is ignored, because a retry changes nothing.
        case idempotent
        /// The command that the request becomes.
        case byCommand
        /// The gateway, which stores the first response.
        case byGateway
    }

    /// Exceptions to the rules that apply to every route.
    package struct Traits: OptionSet, Sendable, Hashable {
        package let rawValue: UInt16
        package init(rawValue: UInt16) { self.rawValue = rawValue }

        /// A session may call it without the second factor that the workspace requires: to enrol, or to sign out.
        package static let worksWithoutSecondFactor = Traits(rawValue: 1)
        /// The node's own copy of the caller's role counts while the directory is unavailable. Only for what an
        /// operator needs during an outage. A route that then changes something must check the role again.
        package static let worksWithoutDirectory = Traits(rawValue: 2)
        /// It does not count against an administrator's rate limit.
        package static let unlimitedForAdministrators = Traits(rawValue: 4)
        /// A write whose response shows what was stored before. A token without `read` gets 204 instead.
        package static let respondsWithStoredData = Traits(rawValue: 8)
        /// No OAuth grant may call it, although it needs only `read` or `write`.
        package static let closedToGrants = Traits(rawValue: 16)
        /// It also accepts the tokens that were issued for `/mcp` alone.
        package static let acceptsMCPTokens = Traits(rawValue: 32)
        /// Every script token may call it. The handler then has `script`, and no `actor`.
        package static let openToScripts = Traits(rawValue: 64)
        /// The same for script tokens of one scope.
        package static let openToClusterScripts = Traits(rawValue: 128)
        package static let openToBackupScripts = Traits(rawValue: 256)
    }

    package typealias Handler = @Sendable (RestCall) async throws -> RestAnswer

    package let operation: RouteOperation
    package let handler: Handler

    package var method: HTTPRequest.Method { self.operation.method }
    package var path: String { self.operation.path }
    package var access: Access { self.operation.access }
    package var keying: Keying { self.operation.keying }
    package var traits: Traits { self.operation.traits }

    /// - Parameters:
    ///   - path: as clients see it, with `:name` for a part that varies.
    ///   - keying: by default, the gateway stores the response to a POST with a token.
    package init(
        _ method: HTTPRequest.Method, _ path: String, _ access: Access, keying: Keying? = nil, traits: Traits = [],
        doc: RouteDoc, _ handler: @escaping Handler
    ) {
        self.init(RouteOperation(method, path, access, keying: keying, traits: traits, doc: doc), handler)
    }

    package init(_ operation: RouteOperation, _ handler: @escaping Handler) {
        self.operation = operation
        self.handler = handler
    }
}
