import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel

// The directory deactivates an account, the user's shard then ends its sessions, and their revocations return to the
// directory. Until they have, only the deactivation itself keeps nodes from accepting those sessions' tokens.

extension ChatActions {
    /// An account's status in the directory, compared with the copy in the user's shard.
    private enum Progress {
        case active
        case deactivating
        case deactivated
        case reactivating
    }

    private static var notSettled: Problem {
        Problem(
            .unavailable,
            detail: "Earlier changes have not reached every shard. Try again when all shards are available.",
            retryAfterSeconds: 1)
    }

    /// Every command that may reactivate a person runs in here. It runs only after the old sessions are revoked, and
    /// this returns only after the user's shard has the result.
    ///
    /// - Throws: `unavailable` before the command, and `outcomeUnknown` after it.
    package func reactivating<Value>(_ user: UserID, with change: () async throws -> Value) async throws -> Value {
        guard try await self.poll(until: { try await self.progress(of: user) != .deactivating }),
            try await self.awaitRevocationsOfDeactivation(of: user)
        else { throw Self.notSettled }
        let value: Value = try await change()
        guard try await self.poll(until: { try await self.progress(of: user) != .reactivating }) else {
            throw ServiceError.outcomeUnknown
        }
        return value
    }

    /// The directory refuses a reactivation until every shard has the account's redaction. That takes a moment, unless
    /// one is stopped.
    func performStandingChange(_ command: SetStanding) async throws -> AccountRecord {
        guard command.isDeactivated == false else { return try await self.performRepeatedly(command) }
        return try await self.reactivating(command.user) { () async throws -> AccountRecord in
            for _ in 0..<10 {
                do {
                    return try await self.performRepeatedly(command)
                } catch let problem as Problem where problem.code == .overloaded {
                    try await self.runtime.sleep(for: .milliseconds(200))
                }
            }
            throw Self.notSettled
        }
    }

    private func progress(of user: UserID) async throws -> Progress {
        do {
            let account: AccountRecord = try await self.answer(GetAccount(user))
            let copy: UserRecord = try await self.user(user)
            if account.deactivatedAt == nil { return copy.deactivatedAt == nil ? .active : .reactivating }
            return copy.deactivatedAt == nil ? .deactivating : .deactivated
        } catch let problem as Problem where problem.code == .notFound {
            // There are no sessions to wait for. The command decides whether the account exists.
            return .active
        }
    }

    /// - Returns: false if the directory still lacks one.
    private func awaitRevocationsOfDeactivation(of user: UserID) async throws -> Bool {
        // Asked again, because another request may have reactivated and deactivated the account meanwhile.
        let progress: Progress = try await self.progress(of: user)
        guard progress == .deactivated else { return progress != .deactivating }
        if self.knowsPendingRevocations {
            return try await self.poll(until: { try await self.answer(ListPendingRevocations(user)).isEmpty })
        }
        guard self.hasFourthVersion else { return true }
        // Older nodes cannot list them. But they arrive in order, so revoke a session that nobody has, and wait for that.
        let account: AccountRecord = try await self.answer(GetAccount(user))
        let seed: [UInt8] = Array("reactivation \(user) \(account.version)".utf8)
        let marker = SessionID(providerToken: DigestHash.digest(of: seed).encoded)
        try await self.performRepeatedly(EndTokenSession(user, marker))
        return try await self.poll(until: { self.chat.directory.revokedSessions.contains(marker) })
    }

    /// - Returns: false after about two seconds.
    private func poll(until isDone: () async throws -> Bool) async throws -> Bool {
        for attempt in 1...20 {
            if try await isDone() { return true }
            try await self.runtime.sleep(for: .milliseconds(10 * attempt))
        }
        return false
    }
}
