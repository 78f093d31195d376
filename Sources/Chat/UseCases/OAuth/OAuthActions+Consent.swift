import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel
import Identity

/// An authorization request that a person may agree to.
package struct ConsentRequest: Sendable {
    /// Who vouches for the client's name.
    package enum Origin: String, Sendable, CaseIterable {
        case approved
        /// The host of its metadata document.
        case published
        case selfRegistered = "self_registered"
    }

    package let client: OAuthClientName
    package let origin: Origin
    package let redirect: RedirectURI
    package let scopes: Scopes
    let isForMCPOnly: Bool
    let challenge: String
    let state: String?
}

extension OAuthActions {
    private static let stateBytesMax = 4_096

    /// - Throws: `OAuthError` for a bad request. It is shown to the person, and never sent to the redirect URI.
    package func check(_ query: OAuthParameters, by actor: Principal) async throws -> ConsentRequest {
        guard actor.role > .guest else { throw Problem(.forbidden, detail: "Guests cannot connect apps.") }
        guard try query.required("response_type") == "code" else {
            throw OAuthError(.invalidRequest, "The response_type must be code.")
        }
        guard query["code_challenge_method"] == "S256", let challenge = query["code_challenge"],
            challenge.utf8.count == 43, Base64.decode(challenge.utf8, .url) != nil
        else { throw OAuthError(.invalidRequest, "Send a code_challenge with the code_challenge_method S256.") }
        guard query["state"]?.utf8.count ?? 0 <= Self.stateBytesMax else {
            throw OAuthError(.invalidRequest, "The state must be at most \(Self.stateBytesMax) bytes.")
        }
        let (scopes, isForMCPOnly) = (query.scopes ?? .read, try query.isForMCPOnly(at: self.issuer) ?? false)
        let (client, origin, uris) = try await self.client(try query.required("client_id"))
        let asked = query["redirect_uri"] ?? (uris.count == 1 ? uris[0].text : "")
        guard let redirect = RedirectURI(asked), uris.contains(where: redirect.matches) else {
            throw OAuthError(.invalidRequest, "The redirect_uri is not one of the client's.")
        }
        return ConsentRequest(
            client: client, origin: origin, redirect: redirect, scopes: scopes, isForMCPOnly: isForMCPOnly,
            challenge: challenge, state: query["state"])
    }

    private func client(_ id: String) async throws -> (OAuthClientName, ConsentRequest.Origin, [RedirectURI]) {
        let listed = try await self.listedClient(id)
        if let listed, listed.metadataURL == nil {
            let uris = listed.redirectURIs.compactMap { RedirectURI($0) }
            return (OAuthClientName(key: id, name: listed.name), .approved, uris)
        }
        let registered = RegisteredClients(try self.actions.secrets().lasting).client(id)
        guard registered != nil || ClientDocuments.host(of: id) != nil else {
            throw OAuthError(.invalidClient, "The client_id is not known.")
        }
        guard self.policy.allows(isListed: listed != nil) else { throw Problem(.clientNotApproved) }
        if let registered {
            let name = OAuthClientName(key: OAuthClientName.key(ofSelfRegistered: id), name: registered.name)
            return (name, .selfRegistered, registered.redirectURIs.compactMap { RedirectURI($0) })
        }
        let document = try await self.documents.document(at: id, now: self.actions.now())
        // An approved client keeps the name that the administrator saw.
        let name = OAuthClientName(key: id, name: listed?.name ?? document.name)
        return (name, listed == nil ? .published : .approved, document.redirectURIs)
    }

    /// - Returns: the redirect URI with a code.
    package func allow(
        _ request: ConsentRequest, by actor: Principal, password: String?, from client: SignInClient,
        with signIn: SignInActions
    ) async throws -> String {
        // A provider's access token has no session that a grant could take after, so no password helps.
        try await signIn.confirmIdentity(
            of: actor, password: actor.session.isOfProviderToken ? nil : password, from: client)
        guard try await self.actions.answer(ListGrants(of: actor.user)).count < OAuthGrant.countMax else {
            throw Problem(.quota)
        }
        let now = self.actions.now()
        var grant = OAuthGrant(
            id: SessionID(grantAt: now, random: self.actions.runtime.randomBits()), user: actor.user,
            client: request.client,
            redirectHost: request.redirect.destination, scopes: request.scopes, isForMCPOnly: request.isForMCPOnly)
        // So that a later disconnection ends this code, and an earlier one does not.
        if self.actions.hasSixthVersion {
            grant.listedAt = try await self.actions.answer(GetDirectoryPosition()).index.rawValue
        }
        let deadline = now.advanced(byMilliseconds: AuthorizationCode.lifetimeMilliseconds)
        let code = AuthorizationCode(
            StartGrant(grant, agreedIn: actor.session, until: deadline), challenge: request.challenge,
            redirectURI: request.redirect.text)
        return self.url(of: request, "code=" + (try AuthorizationCodes(try self.actions.secrets()).text(of: code)))
    }

    package func deny(_ request: ConsentRequest) -> String { self.url(of: request, "error=access_denied") }

    private func url(of request: ConsentRequest, _ outcome: String) -> String {
        let state = request.state.map { "&state=" + PercentCode.encode($0) } ?? ""
        let uri = request.redirect.text
        return "\(uri)\(uri.utf8.contains(UInt8(ascii: "?")) ? "&" : "?")\(outcome)\(state)"
            + "&iss=\(PercentCode.encode(self.issuer))"
    }
}
