import ChatMachine
import ChatModel
import ChatService
import ClusterModel
import Crypto
import Identity
import Logging
import Synchronization
import UseCases

// A provider's access tokens as bearer tokens. They act for an account that has the identity, with that account's role.
// They never create or change an account: they have few claims, and may belong to a program.

extension SignOnActions {
    /// nil if no provider has `api_audience`.
    package var providerTokens: (any ProviderTokens)? {
        let providers = self.providers.all.compactMap { $0 as? any AccessTokenProvider }.filter(\.acceptsAccessTokens)
        return providers.isEmpty ? nil : ProviderTokenCheck(providers, self.actions)
    }
}

private final class ProviderTokenCheck: ProviderTokens {
    private let providers: [any AccessTokenProvider]
    private let actions: ChatActions
    private let logger = Logger(label: "roost.sign-on")
    private let nextLogLine = Mutex(ContinuousClock.now)

    init(_ providers: [any AccessTokenProvider], _ actions: ChatActions) {
        self.providers = providers
        self.actions = actions
    }

    /// Several providers may share an issuer, each with its own audience.
    func authenticate(token: String) async -> Result<Authenticated, AuthFailure> {
        var failure = AuthFailure.invalid
        for provider in self.providers {
            do {
                guard let access = try await provider.access(token: token) else { continue }
                return .success(try await self.authenticated(access))
            } catch let error as SignOnError {
                self.log(error, at: provider.settings.name)
                if case .unavailable = error { failure = .providerUnavailable }
            } catch {
                // The directory did not answer.
                failure = .notReady
            }
        }
        return .failure(failure)
    }

    private func authenticated(_ access: ProviderAccess) async throws -> Authenticated {
        let (identity, accounts) = (access.identity, self.actions.chat.directory.accounts)
        var account = accounts.user(with: identity.key).flatMap { accounts[$0] }
        // This node's copy may lack a sign-up of a moment ago.
        if account == nil, self.actions.hasFourthVersion,
            let user = try await self.actions.answer(FindIdentities.withIdentity(identity.key)).first?.user
        {
            account = try await self.actions.answer(GetAccount(user))
        }
        guard let account, account.deactivatedAt == nil else {
            throw SignOnError.refused("the identity has no active account; sign in with a browser first")
        }
        let session =
            identity.sessionID.map {
                SessionID(of: account.id, sid: SessionHandle.sid($0, at: identity.provider), at: identity.provider)
            } ?? SessionID(of: account.id, "token", access.tokenID, at: identity.provider)
        return Authenticated(
            actor: Principal(user: account.id, role: account.role, session: session), issuedAt: access.issuedAt,
            expiresAt: access.expiresAt)
    }

    /// Anybody can send bad tokens, so at most one a second is logged.
    private func log(_ error: SignOnError, at provider: String) {
        let isDue = self.nextLogLine.withLock { next in
            guard next <= .now else { return false }
            next = .now + .seconds(1)
            return true
        }
        guard isDue else { return }
        self.logger.notice(
            "Provider's access token refused", metadata: ["provider": "\(provider)", "error": "\(error)"])
    }
}

extension SessionID {
    /// All access tokens with one `sid` share this id.
    init(of user: UserID, sid handle: ClusterModel.Digest, at provider: String) {
        self.init(of: user, "sid", handle.encoded, at: provider)
    }

    init(of user: UserID, _ kind: String, _ value: [UInt8], at provider: String) {
        self.init(providerToken: Array(SHA256.hash(data: Array("\(user) \(kind) ".utf8) + value)), from: provider)
    }
}
