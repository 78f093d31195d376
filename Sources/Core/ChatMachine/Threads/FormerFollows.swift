import ChatModel
import ClusterModel

// A member's follows lie all over a channel's history. From data version 6, leaving ends them at once without reading a
// page, and later steps delete their records.

/// Which of a user's stored follows in a channel have ended: the value of the record `.formerFollows`.
struct FormerFollows: Equatable, Sendable {
    /// Those of roots up to here are deleted.
    var through: UInt64 = 0
    /// The channel's head when the user left.
    let end: UInt64
    /// The roots in between whose follow is new, because the user has joined again. Ascending.
    var renewed: [UInt64] = []

    func contains(_ root: UInt64) -> Bool {
        root > self.through && root <= self.end && !self.renewed.place(of: root, by: \.self).isPresent
    }
}

extension FormerFollows: Wire {
    func encode(into writer: inout ByteWriter) {
        writer.writeVariable(self.through)
        writer.writeVariable(self.end)
        writer.writeVariable(UInt64(self.renewed.count))
        for root in self.renewed { writer.writeVariable(root) }
    }

    init(from reader: inout ByteReader) throws(WireError) {
        self.through = try reader.readVariable()
        self.end = try reader.readVariable()
        for _ in 0..<(try reader.readVariable()) { self.renewed.append(try reader.readVariable()) }
    }
}

extension ShardMachine {
    /// The user has left the channel.
    mutating func endFollows(of user: UserID, in index: ChannelPlace, _ effects: inout ApplyEffects) {
        guard self.rules >= .sixth else {
            for root in self.channels.values[index].content.roots(followedBy: user) {
                self.removeFollow(of: user, of: root, in: index, &effects)
            }
            return
        }
        guard self.channels.values[index].content.hasStoredFollows(of: user) else { return }
        self.put(former: FormerFollows(end: self.channels.values[index].record.seq), of: user, in: index, &effects)
    }

    /// The user's follow of `root` is being written, so no step may delete it.
    mutating func renewFollow(of user: UserID, of root: UInt64, in index: ChannelPlace, _ effects: inout ApplyEffects) {
        guard var former = self.channels.values[index].content.formerFollows[user], former.contains(root) else {
            return
        }
        let place: Int = former.renewed.place(of: root, by: \.self).index
        former.renewed.insert(root, at: place)
        self.put(former: former, of: user, in: index, &effects)
    }

    // MARK: Steps

    /// One step, for as many users as its budget allows.
    mutating func deleteFormerFollows(_ effects: inout ApplyEffects) {
        var changes: Int = 0
        for channel in self.erasures.withFormerFollows where !self.spared.postpones(nil, RecordKey.of(channel)) {
            guard let index = self.channels.index(forKey: channel) else { continue }
            for user in self.channels.values[index].content.formerFollows.keys.sorted() {
                guard !self.stepBudget.isSpent, changes < ErasureBudget.changesMax else { return }
                // Spared work costs no budget, or it would keep the channels after it waiting.
                if self.spared.postpones(nil, RecordKey.of(channel, user)) { continue }
                changes += 1 + self.deleteFormerFollows(of: user, in: index, &effects)
            }
        }
    }

    /// Goes on in as many pages as `stepBudget` has left.
    ///
    /// - Returns: how many follows it has deleted.
    @discardableResult
    mutating func deleteFormerFollows(of user: UserID, in index: ChannelPlace, _ effects: inout ApplyEffects) -> Int {
        let key: [UInt8] = RecordKey.of(self.channels.values[index].record.id, user)
        guard var former = self.channels.values[index].content.formerFollows[user], !self.stepBudget.isSpent,
            !self.spared.postpones(nil, key)
        else { return 0 }
        defer { effects.finished(nil, key) }
        var budget: PageBudget = self.stepBudget
        let (roots, through): ([UInt64], UInt64) = self.channels.values[index].content.roots(
            followedBy: user, after: former.through, within: &budget)
        self.stepBudget = budget
        let ended: [UInt64] = roots.filter { former.contains($0) }
        for root in ended { self.removeFollow(of: user, of: root, in: index, &effects) }
        former.through = through
        former.renewed.removeAll { $0 <= through }
        self.put(former: through < former.end ? former : nil, of: user, in: index, &effects)
        return ended.count
    }

    // MARK: Records

    private mutating func put(
        former: FormerFollows?, of user: UserID, in index: ChannelPlace, _ effects: inout ApplyEffects
    ) {
        self.set(former: former, of: user, in: index)
        let key: [UInt8] = RecordKey.of(self.channels.values[index].record.id, user)
        guard let former else { return self.record(.delete(kind: .formerFollows, key: key), &effects) }
        self.record(.put(kind: .formerFollows, key: key, value: former.encoded), &effects)
    }

    private mutating func set(former: FormerFollows?, of user: UserID, in index: ChannelPlace) {
        self.channels.values[index].content.formerFollows[user] = former
        let hasAny: Bool = !self.channels.values[index].content.formerFollows.isEmpty
        let channel: ChannelID = self.channels.values[index].record.id
        self.erasures.set(channel, hasFormerFollows: hasAny)
    }

    /// - Returns: false for a key that does not name a channel and a user.
    mutating func restoreFormerFollows(_ key: [UInt8], _ value: [UInt8]) throws(WireError) -> Bool {
        guard key.count == 32, let channel: ChannelID = RecordKey.id(key), let user: UserID = RecordKey.id(key, at: 16),
            let index = self.channels.index(forKey: channel)
        else { return false }
        self.set(former: try FormerFollows(encoded: value), of: user, in: index)
        return true
    }
}
