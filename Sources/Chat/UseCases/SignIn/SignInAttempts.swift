import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel
import Identity
import Logging
import Synchronization

/// Limits how often a client may guess a secret of an account, and records lockouts in the audit log. Thread-safe.
final class SignInAttempts: Sendable {
    private let actions: ChatActions
    private let isLimited: Bool
    private let ledger = Mutex(SignInLedger())

    init(_ actions: ChatActions, isLimited: Bool) {
        self.actions = actions
        self.isLimited = isLimited
    }

    /// Runs `check` unless the client is locked out of the account.
    ///
    /// - Parameter check: returns nil for a wrong secret, which is counted. An error is not counted.
    func attempt<Proof>(
        on account: String, from client: SignInClient, _ check: () async throws -> Proof?
    ) async throws -> Proof? {
        guard self.isLimited else { return try await check() }
        let address = client.address.limitKey
        let verdict = self.ledger.withLock { $0.begin(account: account, address: address, at: self.actions.now()) }
        if case .refuse(let seconds) = verdict {
            throw Problem(
                .rateLimited, detail: "Too many failed sign-in attempts. Try again later.", retryAfterSeconds: seconds)
        }
        func end(isRight: Bool?) -> Bool {
            self.ledger.withLock {
                $0.end(account: account, address: address, isRight: isRight, at: self.actions.now())
            }
        }
        let proof: Proof?
        do {
            proof = try await check()
        } catch {
            _ = end(isRight: nil)
            throw error
        }
        if end(isRight: proof != nil) { await self.recordLockout(of: account, client) }
        return proof
    }

    /// For a client that has proven in another way that the account is theirs.
    func unlock(_ account: String, for client: SignInClient) {
        self.ledger.withLock { $0.unlock(account: account, address: client.address.limitKey) }
    }

    /// Unknown names are recorded too, so that the response time reveals nothing. The limit per address bounds this at
    /// twenty entries per window.
    private func recordLockout(of account: String, _ client: SignInClient) async {
        guard TextRule.username.complaint(about: account) == nil else { return }
        // The audit log cannot be erased, so it gets an account's id instead of its name.
        let known = self.actions.chat.directory.accounts.account(mentionedAs: account)
        let note = AuditNote(
            actor: nil, action: "session.lock", target: known?.id.description ?? account,
            details: [AuditDetail(name: "address", value: client.address.description)], at: self.actions.now())
        do {
            try await self.actions.performRepeatedly(RecordAudit(note))
        } catch {
            client.logger.warning("Cannot write a sign-in lockout to the audit log", metadata: ["error": "\(error)"])
        }
    }
}
