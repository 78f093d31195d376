import ChatModel
import ClusterModel

/// Whether a member hears of a thread's replies, and how far it has read them.
struct ThreadFollow: Sendable, Hashable {
    let user: UserID
    var isFollowing: Bool
    /// Own replies count as read without moving it.
    var readSeq: UInt64

    var recordValue: [UInt8] {
        var writer = ByteWriter()
        writer.write(self.isFollowing)
        writer.writeVariable(self.readSeq)
        return writer.bytes
    }
}

/// Who reacted to a message. Emoji are compared by their bytes: what Unicode finds equal changes between builds.
struct MessageReactions: Sendable, Equatable {
    struct Entry: Sendable, Hashable {
        /// Of the event that added it.
        let seq: UInt64
        let user: UserID
    }
    struct Group: Sendable, Hashable {
        let emoji: String
        /// Of the event that began it. A group keeps its place while anyone is in it, also when who began it leaves:
        /// what people see does not jump, and a client that only appends and removes has the same order.
        let since: UInt64
        /// By seq; never empty.
        var entries: [Entry]
    }

    /// By `since`.
    private(set) var groups: [Group] = []

    var isEmpty: Bool { self.groups.isEmpty }
    var count: Int { self.groups.reduce(0) { $0 + $1.entries.count } }

    private func place(of emoji: String) -> Int? {
        self.groups.firstIndex { $0.emoji.utf8.elementsEqual(emoji.utf8) }
    }
    func contains(_ emoji: String) -> Bool { self.place(of: emoji) != nil }
    func contains(_ emoji: String, by user: UserID) -> Bool {
        self.place(of: emoji).map { self.groups[$0].entries.contains { $0.user == user } } ?? false
    }

    /// When the group of `emoji` began; nil when nobody is in it.
    func since(_ emoji: String) -> UInt64? { self.place(of: emoji).map { self.groups[$0].since } }

    /// In any order; the same user's second one is dropped.
    ///
    /// - Parameter since: when the group began: the same for all of its entries.
    mutating func insert(_ emoji: String, _ entry: Entry, since: UInt64) {
        if let place = self.place(of: emoji) {
            guard !self.groups[place].entries.contains(where: { $0.user == entry.user }) else { return }
            let (slot, _) = self.groups[place].entries.place(of: entry.seq, by: \.seq)
            self.groups[place].entries.insert(entry, at: slot)
        } else {
            // No two events have one seq, so this order is the only one.
            let (slot, _) = self.groups.place(of: since, by: \.since)
            self.groups.insert(Group(emoji: emoji, since: since, entries: [entry]), at: slot)
        }
    }

    mutating func remove(_ emoji: String, by user: UserID) {
        guard let place = self.place(of: emoji) else { return }
        self.groups[place].entries.removeAll { $0.user == user }
        if self.groups[place].entries.isEmpty { self.groups.remove(at: place) }
    }

    /// - Parameter usersMax: how many people each group names; it counts all.
    func views(usersMax: Int, _ names: EmojiNames?) -> [ReactionGroup] {
        var folded = FoldedReactions(names)
        for group in self.groups { for entry in group.entries { folded.add(group.emoji, by: entry.user) } }
        return folded.views(usersMax: usersMax)
    }
}

/// Reactions as people see them: all spellings of an emoji are one, and each person has it once.
struct FoldedReactions {
    private var places: [[UInt8]: Int] = [:]
    private var groups: [(emoji: String, users: [UserID], known: Set<UserID>)] = []
    /// Of the last one, as neighbours are alike most often.
    private var last: (emoji: String, place: Int)?

    private let names: EmojiNames?

    /// - Parameter names: `ShardMachine.emojiNames`.
    init(_ names: EmojiNames?) {
        self.names = names
    }

    /// In the order in which they show.
    mutating func add(_ emoji: String, by user: UserID) {
        let place = self.place(of: emoji)
        if self.groups[place].known.insert(user).inserted { self.groups[place].users.append(user) }
    }

    private mutating func place(of emoji: String) -> Int {
        if let last, last.emoji.utf8.elementsEqual(emoji.utf8) { return last.place }
        let resolved = self.names?.resolve(emoji) ?? emoji
        let key = EmojiSpelling.key(resolved)
        let place = self.places[key] ?? self.groups.count
        if place == self.groups.count {
            self.places[key] = place
            self.groups.append((EmojiSpelling.shown(resolved), [], []))
        }
        self.last = (emoji, place)
        return place
    }

    /// - Parameter usersMax: how many people each group names; it counts all.
    func views(usersMax: Int) -> [ReactionGroup] {
        self.groups.map { group in
            ReactionGroup(
                emoji: group.emoji, count: UInt32(clamping: group.users.count),
                users: Array(group.users.prefix(usersMax)))
        }
    }
}

/// Keys of a channel's records about messages.
enum MessageRecordKey {
    static func of(_ channel: ChannelID, _ seq: UInt64) -> [UInt8] {
        ItemKey.of(MessageID(channel: channel, seq: seq))
    }
    static func of(_ channel: ChannelID, _ seq: UInt64, _ user: UserID) -> [UInt8] {
        Self.of(channel, seq) + RecordKey.of(user)
    }
    static func of(_ channel: ChannelID, _ seq: UInt64, _ user: UserID, emoji: String) -> [UInt8] {
        Self.of(channel, seq, user) + Array(emoji.utf8)
    }
    static func mention(_ channel: ChannelID, _ user: UserID, _ seq: UInt64) -> [UInt8] {
        RecordKey.of(channel, user) + ItemKey.of(seq)
    }

    /// The seq of a key at `offset`; nil for 0, which no event has, and for a key that is too short.
    static func seq(_ key: [UInt8], at offset: Int) -> UInt64? {
        guard key.count >= offset + 8 else { return nil }
        let seq = key[offset..<offset + 8].reduce(0) { $0 << 8 | UInt64($1) }
        return seq > 0 ? seq : nil
    }
}

extension ChannelEntry {
    /// Pages and their summaries bring all of this with them. Runs and records that were restored one by one do not.
    fileprivate mutating func finishRestoring() {
        guard !self.content.hasPagesOnDisk else { return }
        for (seq, state) in self.content.loadedStates {
            if state.deletedAt != nil {
                self.index.setDeleted(seq)
                self.index.forgetAddressees(seq)
            }
            if let isBroadcast = state.isBroadcast { self.index.setBroadcast(seq, isBroadcast) }
        }
        for (root, follows) in self.content.loadedFollows {
            for follow in follows { self.updateUnread(follow, of: root) }
        }
    }
}

extension ShardMachine {
    /// What follows from all records and runs of messages together, once they have been restored. Twice is as once.
    mutating func finishMessageState() {
        for channel in self.channels.keys.sorted() {
            guard let index = self.channels.index(forKey: channel) else { continue }
            self.channels.values[index].finishRestoring()
            for (user, _) in self.channels.values[index].content.redactions.sorted(by: { $0.key < $1.key }) {
                self.timers.insert(.redaction, RecordKey.of(channel, user), due: .zero)
            }
        }
    }

    enum MessageRecord { case ofMessage(RecordKind), mention, redaction }

    /// - Returns: false for a key that does not fit its kind, or whose channel is not there.
    mutating func restoreMessageState(
        _ kind: MessageRecord, _ key: [UInt8], _ value: [UInt8]
    ) throws(WireError) -> Bool {
        guard let channel: ChannelID = RecordKey.id(key), let index = self.channels.index(forKey: channel) else {
            return false
        }
        switch kind {
        case .ofMessage(let kind): return try self.channels.values[index].content.restore(kind, key, value)
        case .mention:
            guard key.count == 40, value.isEmpty, let user: UserID = RecordKey.id(key, at: 16),
                let seq = MessageRecordKey.seq(key, at: 32)
            else { return false }
            // Keys come in their order, so these are ascending.
            self.channels.values[index].content.mentions[user, default: []].append(seq)
        case .redaction:
            guard key.count == 32, let user: UserID = RecordKey.id(key, at: 16) else { return false }
            self.channels.values[index].content.redactions[user] = try RedactionProgress(encoded: value)
        }
        return true
    }
}
