import ChatModel
import ClusterModel

// When a person last used Roost. A client refreshes its session while it is open, so the sessions tell. Their latest
// time is stored when one ends, which costs nothing while people work. An app's grant does not count. Since data version 5.

extension UserEntry {
    /// nil if no sign-in is on record.
    var lastActiveAt: Timestamp? {
        self.sessions.lazy.filter { !$0.id.isOfGrant }.reduce(self.lastSessionUse) {
            max($0 ?? $1.rotatedAt, $1.rotatedAt)
        }
    }
}

extension ShardMachine {
    mutating func noteUse(of session: SessionRecord, _ effects: inout ApplyEffects) {
        guard self.rules >= .fifth, !session.id.isOfGrant, let index = self.users.index(forKey: session.user),
            self.users.values[index].lastSessionUse.map({ $0 < session.rotatedAt }) ?? true
        else { return }
        self.users.values[index].lastSessionUse = session.rotatedAt
        self.record(
            .put(kind: .lastActive, key: RecordKey.of(session.user), value: session.rotatedAt.encoded), &effects)
    }

    mutating func eraseLastActive(of user: UserID, _ effects: inout ApplyEffects) {
        guard self.users[user]?.lastSessionUse != nil else { return }
        self.users[user]?.lastSessionUse = nil
        self.record(.delete(kind: .lastActive, key: RecordKey.of(user)), &effects)
    }

    mutating func restoreLastActive(_ key: [UInt8], _ value: [UInt8]) throws(WireError) -> Bool {
        guard let user: UserID = RecordKey.id(key), let index = self.users.index(forKey: user) else { return false }
        self.users.values[index].lastSessionUse = try Timestamp(encoded: value)
        return true
    }
}
