import ChatModel
import ChatService
import ClientProtocol
import HTTPTypes
import Hummingbird
import UseCases

extension ChatActions {
    /// The issuer. nil while OAuth is off.
    package var oauthIssuer: String? {
        let workspace = self.chat.directory.workspace
        guard workspace.oauthPolicy != .off, WorkspaceSettings.suitsOAuth(publicURL: workspace.publicURL) else {
            return nil
        }
        return BaseURL(workspace.publicURL)?.description
    }
}

/// A refusal whose `WWW-Authenticate` tells an OAuth client what to ask the person for (RFC 6750, RFC 9728).
package struct OAuthChallenge: Error {
    package static let metadataPath = "/.well-known/oauth-protected-resource"

    private let problem: Problem
    private let header: String

    /// For a request to `/mcp` without a valid token.
    package init(signIn problem: Problem, at issuer: String) {
        self.problem = problem
        self.header = "Bearer resource_metadata=\"\(issuer)\(Self.metadataPath)/mcp\", scope=\"read\""
    }

    /// For a grant. It names the scopes that the grant has too, because the client asks for exactly these.
    ///
    /// - Returns: nil if it has the scopes.
    package init?(of scopes: Scopes, without needed: Scopes) {
        guard let problem = Problem(of: scopes, without: needed) else { return nil }
        let names = scopes.union(needed).names.joined(separator: " ")
        self.problem = problem
        self.header = "Bearer error=\"insufficient_scope\", scope=\"\(names)\""
    }

    package func response(_ context: RestContext) -> Response {
        var answer = RestAnswer.problem(self.problem, requestID: context.requestID)
        answer.headers[.wwwAuthenticate] = self.header
        return answer.response
    }
}
