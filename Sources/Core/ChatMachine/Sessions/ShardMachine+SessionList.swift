import ChatModel
import ClusterModel

// The sessions of a person as its owner sees them.

extension ShardMachine {
    /// Starts a session and records where it was started.
    mutating func startSessionOn(
        _ session: SessionRecord, _ sessionDetail: SessionDetail, _ effects: inout ApplyEffects
    ) throws(Refusal) -> SessionRecord {
        let started = try self.start(session, &effects)
        // Where a repetition came from does not count.
        guard let index = self.users.index(forKey: session.user),
            self.users.values[index].extras.details[session.id] == nil
        else { return started }
        self.users.values[index].extras.details[session.id] = sessionDetail
        let key = RecordKey.of(session.user, session.id)
        self.record(.put(kind: .sessionDetail, key: key, value: sessionDetail.encoded), &effects)
        return started
    }

    /// All of the user's sessions but one.
    mutating func endSessions(_ user: UserID, _ keeping: SessionID?, _ effects: inout ApplyEffects) throws(Refusal) {
        guard let sessions = self.users[user]?.sessions else { throw .notFound }
        guard !sessions.contains(where: { $0.id != keeping }) || !self.isCongested else { throw .congested }
        self.endSessionsNow(user, keeping, &effects)
    }

    /// A repetition finds the new password there and changes nothing.
    mutating func changePassword(
        of user: UserID, to hash: String, replacing replaced: String?, keeping session: SessionID?,
        _ effects: inout ApplyEffects
    ) throws(Refusal) {
        guard let index = self.users.index(forKey: user) else { throw .notFound }
        var record = self.users.values[index].record
        guard record.passwordHash != hash else { return }
        guard self.erasures.people[user] == nil else { throw .userErased }
        guard record.deactivatedAt == nil || replaced == nil else { throw .userDeactivated }
        guard replaced == nil || replaced == record.passwordHash else { throw .conflict }
        try self.endSessions(user, session, &effects)
        record.passwordHash = hash
        self.users.values[index].record = record
        self.record(.put(kind: .user, key: RecordKey.of(user), value: record.encoded), &effects)
        self.queueSecurityNotice(.passwordChanged, for: user, &effects)
    }

    /// As `endSessions`, however many effects wait.
    mutating func endSessionsNow(_ user: UserID, _ keeping: SessionID?, _ effects: inout ApplyEffects) {
        for session in self.users[user]?.sessions ?? [] where session.id != keeping {
            self.endNow(user, session.id, &effects)
        }
        self.dropDevices(of: user, &effects) { $0.signedOutAt != nil }
    }

    /// In the order of their ids; expired ones are gone.
    func sessionsAnswer(_ user: UserID) throws(Refusal) -> QueryOutcome<[SessionView]> {
        guard let entry = self.users[user] else { throw .notFound }
        let live = entry.sessions.filter { $0.expiresAt > self.steadyClock }
        return .answer(live.map { SessionView(session: self.limited($0), detail: entry.extras.details[$0.id]) })
    }
}
