import ClientProtocol
import RouteKit
import UseCases

extension RatePolicy {
    static let oauth = RatePolicy(name: "oauth", capacity: 120, windowMilliseconds: 60_000)
}

/// What all OAuth routes of a node share.
struct OAuthServer: Sendable {
    let actions: ChatActions
    let documents: ClientDocuments

    /// - Throws: 404 while OAuth is off. A node that has not read the settings yet must not claim that.
    func whileOn() throws(Problem) -> OAuthActions {
        _ = try self.actions.secrets()
        guard let issuer = self.actions.oauthIssuer else {
            throw Problem(.notFound, detail: "OAuth is off. An administrator can turn it on with oauth_clients.")
        }
        return OAuthActions(self.actions, documents: self.documents, issuer: issuer)
    }
}
