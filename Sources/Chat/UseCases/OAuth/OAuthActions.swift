import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel
import Identity
import JSON

/// The OAuth server, independent of HTTP: one flow, the authorization code with PKCE. It exists only while OAuth is on.
package struct OAuthActions: Sendable {
    let actions: ChatActions
    let documents: ClientDocuments
    /// The workspace's public URL.
    package let issuer: String

    package init(_ actions: ChatActions, documents: ClientDocuments, issuer: String) {
        self.actions = actions
        self.documents = documents
        self.issuer = issuer
    }

    package var policy: OAuthPolicy { self.actions.chat.directory.workspace.oauthPolicy }

    /// Asks the directory if this node's copy lacks it: an administrator may have added it a moment ago.
    func listedClient(_ id: String, mayAsk: Bool = true) async throws -> OAuthClient? {
        if let client = self.actions.chat.directory.accounts.oauth.client(withKey: id) { return client }
        guard mayAsk else { return nil }
        return try await self.actions.answer(ListOAuthClients()).first { $0.hasKey(id) }
    }

    /// A client's name, as it may be shown. A client without a usable one is called by the host of `url`.
    static func name(in metadata: JSONObject, of url: String) -> String {
        var fields = FieldReader(metadata)
        let name = fields.optionalString("client_name", .displayName) ?? RedirectURI(url)?.destination ?? url
        return name.prefix(bytes: OAuthClient.nameBytesMax)
    }

    // MARK: Registering

    /// - Parameter metadata: of RFC 7591. Whatever Roost has no use for is ignored.
    package func register(_ metadata: JSONObject) throws -> (id: String, client: RegisteredClient, secret: String?) {
        let given = metadata["redirect_uris"]?.asArray ?? []
        let uris = given.compactMap { $0.asString.flatMap { RedirectURI($0) } }.map(\.text)
        guard uris.count == given.count, (1...OAuthClient.redirectURIsMax).contains(uris.count) else {
            throw OAuthError(
                .invalidRedirectURI,
                "Send 1 to \(OAuthClient.redirectURIsMax) redirect_uris. Each \(RedirectURI.rule).")
        }
        let method = metadata["token_endpoint_auth_method"]?.asString ?? "none"
        guard Self.authenticationMethods.contains(method) else {
            let methods = Self.authenticationMethods.joined(separator: ", ")
            throw OAuthError(.invalidClientMetadata, "The token_endpoint_auth_method must be one of \(methods).")
        }
        let client = RegisteredClient(
            name: Self.name(in: metadata, of: uris[0]), redirectURIs: uris, isConfidential: method != "none")
        let clients = RegisteredClients(try self.actions.secrets().lasting)
        guard let id = clients.newID(for: client) else {
            throw OAuthError(.invalidClientMetadata, "The name and the redirect_uris are too long together.")
        }
        return (id, client, client.isConfidential ? clients.secret(of: id) : nil)
    }

    package static let authenticationMethods = ["none", "client_secret_basic", "client_secret_post"]
}

extension WorkspaceSettings {
    /// Codes and tokens must not cross a network in the clear.
    package static func suitsOAuth(publicURL: String?) -> Bool { publicURL.flatMap { RedirectURI($0) }?.isWeb == true }
}

extension ChatActions {
    /// Refuses a change that would leave OAuth on without an issuer.
    func checkIssuer(after request: WorkspaceRequest) async throws {
        guard request.patch.publicURL != .keep || !request.options.values(of: \.oauthClients).isEmpty else {
            return
        }
        let workspace = try await self.answer(GetWorkspace()).setting(request.options)
        let url = request.patch.publicURL.applied(to: workspace.publicURL)
        guard workspace.oauthClients != .off, !WorkspaceSettings.suitsOAuth(publicURL: url) else { return }
        throw Problem(
            .publicURLMissing, detail: "OAuth needs a public_url with https, or with http on 127.0.0.1 or localhost.")
    }
}
