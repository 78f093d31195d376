import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel
import Identity
import JSON

// The lists of grants and clients, as people and administrators see and change them.

extension OAuthActions {
    /// When each grant last got a token. It lacks those whose shard is unavailable, so that they can still be revoked.
    package func lastUses(of grants: [OAuthGrant], _ consistency: Consistency) async throws -> [SessionID: Timestamp] {
        let chat = self.actions.chat
        return try await withThrowingTaskGroup(of: [SessionView].self) { group in
            for user in Set(grants.map(\.user)).sorted() {
                group.addTask {
                    do throws(ServiceError) {
                        return try await chat.answer(ListSessions(user), consistency: consistency)
                    } catch let error where error.isShardUnavailable {
                        return []
                    }
                }
            }
            var uses: [SessionID: Timestamp] = [:]
            for try await views in group { for view in views { uses[view.session.id] = view.session.rotatedAt } }
            return uses
        }
    }

    /// - Parameter user: whose grant it must be; nil for an administrator.
    package func revokeGrant(_ id: SessionID, of user: UserID?, by actor: Principal) async throws {
        guard let grant = try await self.actions.answer(ListGrants(of: user, from: id, limit: 1)).first, grant.id == id
        else { throw Problem(.notFound) }
        try await self.actions.performRepeatedly(RevokeGrant(UserSession(grant.user, id), by: actor))
    }

    /// - Parameter request: `{metadata_url}` or `{name, redirect_uris, confidential?}`.
    /// - Returns: also a confidential client's secret, which is not stored.
    package func addClient(_ request: JSONObject, by actor: Principal) async throws -> (OAuthClient, secret: String?) {
        var fields = FieldReader(request)
        let (client, secret): (OAuthClient, String?)
        if let url = fields.optionalString("metadata_url") {
            for field in ["name", "redirect_uris", "confidential"] where request[field] ?? .null != .null {
                fields.refuse(field, .notAllowedField("must not be sent with metadata_url"))
            }
            if let problem = fields.problem { throw problem }
            (client, secret) = (try await self.publishedClient(at: url), nil)
        } else {
            (client, secret) = try self.newClient(&fields)
        }
        try await self.actions.performRepeatedly(AddOAuthClient(client, by: actor))
        // Only a published client may have been listed before. A new secret must not be lost to a read that fails.
        guard client.metadataURL != nil else { return (client, secret) }
        guard let listed = try await self.actions.answer(ListOAuthClients()).first(where: { $0.hasKey(client.key) })
        else { throw Problem(.conflict, detail: "Another administrator has just removed this client.") }
        return (listed, secret)
    }

    private func publishedClient(at url: String) async throws -> OAuthClient {
        guard ClientDocuments.host(of: url) != nil else {
            throw Problem([FieldError(field: "metadata_url", .invalidFormat("must be an https URL with a path"))])
        }
        do throws(OAuthError) {
            let name = try await self.documents.document(at: url, now: self.actions.now()).name
            return OAuthClient(
                id: self.actions.newID(), name: name, metadataURL: url, redirectURIs: [], secret: nil,
                createdAt: self.actions.now())
        } catch {
            throw Problem([FieldError(field: "metadata_url", .refusedURL(error.detail))])
        }
    }

    private func newClient(_ fields: inout FieldReader) throws(Problem) -> (OAuthClient, String?) {
        let name = fields.string("name", .displayName)
        let uris = fields.optionalStrings("redirect_uris") ?? []
        let isConfidential = fields.optionalFlag("confidential") ?? false
        if uris.isEmpty {
            fields.refuse("redirect_uris", .tooFew("URI"))
        } else if uris.count > OAuthClient.redirectURIsMax {
            fields.refuse("redirect_uris", .tooMany(max: OAuthClient.redirectURIsMax))
        } else if uris.contains(where: { RedirectURI($0) == nil }) {
            fields.refuse("redirect_uris", .invalidFormat("each \(RedirectURI.rule)"))
        }
        guard fields.problem == nil, let name else { throw fields.problem ?? Problem(.invalid) }
        let random = (0..<32).map { _ in self.actions.runtime.randomNumber(in: 0...UInt8.max) }
        let secret = isConfidential ? "ocs_" + Base64.encode(random, .url) : nil
        let client = OAuthClient(
            id: self.actions.newID(), name: name.prefix(bytes: OAuthClient.nameBytesMax), metadataURL: nil,
            redirectURIs: uris, secret: secret.map { DigestHash.digest(of: Array($0.utf8)) },
            createdAt: self.actions.now())
        return (client, secret)
    }

    package func removeClient(_ id: OAuthClientID, by actor: Principal) async throws {
        guard try await self.actions.answer(ListOAuthClients()).contains(where: { $0.id == id }) else {
            throw Problem(.notFound)
        }
        try await self.actions.performRepeatedly(RemoveOAuthClient(id, by: actor))
    }
}
