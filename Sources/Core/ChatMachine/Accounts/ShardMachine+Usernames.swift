import ChatModel
import ClusterModel
import HashTreeCollections

// Renaming an account. Old messages keep their text, so a former name stays with its account until that is erased: `@name`
// does not come to mean somebody else.

extension ShardMachine {
    func isFormerUsername(_ name: String, of user: UserID) -> Bool {
        self.directory.formerUsernames[user]?.contains { $0.utf8.elementsEqual(name.utf8) } ?? false
    }

    mutating func changeUsername(
        of user: UserID, to name: String, by actor: Principal, _ effects: inout ApplyEffects
    ) throws(Refusal) {
        if let refusal = self.refusal(of: actor, below: .admin) { throw refusal }
        guard var account = self.directory.accounts[user] else { throw .notFound }
        guard !self.isErased(account: user) else { throw .userErased }
        let old = account.username
        guard !old.utf8.elementsEqual(name.utf8) else { return }
        let own = (self.directory.formerUsernames[user] ?? []) + [old]
        guard !self.names.hasLookalike(ofUser: name, besides: own), !self.hasUserGroup(like: name) else {
            throw .nameTaken
        }
        let former = own.filter { !$0.utf8.elementsEqual(name.utf8) }
        guard former.count <= ChangeUsername.formerNamesMax else { throw .quota }
        guard !self.isCongested else { throw .congested }
        // Only the current name carries the role, because the name table counts administrators.
        self.hold(old, for: user, as: nil, &effects)
        self.hold(name, for: user, as: account.role, &effects)
        self.directory.setFormerUsernames(former, of: user)
        var writer = ByteWriter()
        writer.write(former)
        self.record(.put(kind: .formerUsernames, key: RecordKey.of(user), value: writer.bytes), &effects)
        account.username = name
        self.put(account, &effects)
        // The audit log cannot be erased, so it gets no names.
        self.audit("user.rename", user.description, by: actor.user, &effects)
        self.offerAccountEvent(.accountChanged, of: user, &effects)
        self.send(.setUsername(user, name), to: .user(user), &effects)
    }

    mutating func hold(_ name: String, for user: UserID, as role: Role?, _ effects: inout ApplyEffects) {
        let record = NameRecord(owner: .user(user), isConfirmed: true, isListed: false, at: self.clock, role: role)
        self.set(record, for: RecordKey.of(UniqueName(kind: .user, name: name)), &effects)
    }

    /// Only the directory sends this, and its effects arrive in order.
    mutating func setUsernameCopy(_ name: String, of user: UserID, _ effects: inout ApplyEffects) throws(Refusal) {
        guard let entry = self.users[user] else { throw .notFound }
        var record = entry.record
        record.username = name
        self.set(record, entry.extras.profile, of: user, &effects)
    }

    /// - Returns: false for a record that does not fit its kind.
    mutating func restoreFormerUsernames(_ key: [UInt8], _ value: [UInt8]) throws(WireError) -> Bool {
        guard let user: UserID = RecordKey.id(key) else { return false }
        var reader = ByteReader(value)
        self.directory.setFormerUsernames(try reader.readArray(bytesEach: 2), of: user)
        return reader.isAtEnd
    }
}
