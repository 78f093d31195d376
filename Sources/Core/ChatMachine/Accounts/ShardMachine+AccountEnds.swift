import ChatModel
import ClusterModel
import HashTreeCollections

// A guest's account may have an end, at which the directory deactivates it. Since data version 5.

extension ShardMachine {
    mutating func setAccountEnd(of user: UserID, at end: Timestamp?, by actor: Principal, _ effects: inout ApplyEffects)
        throws(Refusal)
    {
        if let refusal = self.refusal(of: actor, below: .admin) { throw refusal }
        guard let account = self.account(user) else { throw .notFound }
        guard end != self.directory.accountEnds[user] else { return }
        if let end {
            guard account.role == .guest, self.directory.bots[user] == nil else { throw .conflict }
            guard end > self.clock, end <= self.time(inDays: AccountEnd.days.upperBound) else { throw .invalid }
        }
        self.putAccountEnd(end, of: user, &effects)
        let text = end.map { "\($0.milliseconds)" } ?? "none"
        self.audit("user.expiry", user.description, [("expires_at_ms", text)], by: actor.user, &effects)
    }

    func time(inDays days: UInt32) -> Timestamp {
        self.clock.advanced(byMilliseconds: Int64(days) * Self.dayMilliseconds)
    }

    /// Counts as an administrator's deactivation, also of a guest whom a directory has deactivated already. So neither
    /// SCIM nor a provider brings the account back.
    mutating func accountEndDue(_ key: [UInt8], _ effects: inout ApplyEffects) {
        guard let user: UserID = RecordKey.id(key), let known = self.account(user) else { return }
        self.putAccountEnd(nil, of: user, &effects)
        self.forgetDeactivation(of: user, &effects)
        if known.deactivatedAt == nil {
            var ended = known
            ended.deactivatedAt = self.clock
            self.audit("user.expire", user.description, by: nil, &effects)
            _ = self.applyStanding(from: known, to: ended, .keep, nil, &effects)
        }
        self.noteStandingByHand(from: known, role: nil, isDeactivated: true, &effects)
    }

    mutating func putAccountEnd(_ end: Timestamp?, of user: UserID, _ effects: inout ApplyEffects) {
        let old = self.directory.accountEnds[user]
        guard end != old else { return }
        let key = RecordKey.of(user)
        if let old { self.timers.remove(.accountEnd, key, due: old) }
        self.directory.accountEnds[user] = end
        guard let end else { return self.record(.delete(kind: .accountEnd, key: key), &effects) }
        self.timers.insert(.accountEnd, key, due: end)
        self.record(.put(kind: .accountEnd, key: key, value: end.encoded), &effects)
    }

    /// - Returns: false for a key that names no user.
    mutating func restoreAccountEnd(_ key: [UInt8], _ value: [UInt8]) throws(WireError) -> Bool {
        guard let user: UserID = RecordKey.id(key) else { return false }
        let end = try Timestamp(encoded: value)
        self.directory.accountEnds[user] = end
        self.timers.insert(.accountEnd, key, due: end)
        return true
    }
}
