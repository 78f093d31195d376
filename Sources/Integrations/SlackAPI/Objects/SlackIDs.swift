import ChatMachine
import ChatModel
import ChatService
import ClusterModel

/// The form in which a caller gets ids. Arguments are accepted in every form. Two are equal if they have the same form.
package struct SlackIDs: Equatable, Sendable {
    /// A letter and the id's 26 characters in upper case, or the id that an import has kept. Apps check the letter, and use
    /// `ts` as a time.
    package static let slack = SlackIDs(isNative: false)
    /// Roost's own ids, with a message's id as its `ts`. Tokens that are not an app's get these.
    package static let native = SlackIDs(isNative: true)

    private let isNative: Bool
    private var aliases = SlackAliases()
    private var groups: [UserGroup] = []
    /// nil for a caller that gets no aliases.
    private var appCreatedAt: Timestamp?

    private init(isNative: Bool) { self.isNative = isNative }

    package static func == (left: Self, right: Self) -> Bool { left.isNative == right.isNative }

    /// The same form, with the ids that imports have kept.
    package func knowing(_ directory: DirectorySnapshot, for caller: UserID?) -> SlackIDs {
        var ids = self
        (ids.aliases, ids.groups) = (directory.accounts.slackAliases, directory.userGroups)
        ids.appCreatedAt = self.isNative ? nil : caller.flatMap(directory.accounts.app)?.createdAt
        return ids
    }

    // MARK: Writing

    package func user(_ id: UserID) -> String { self.alias(of: .user(id)) ?? self.text("U", id) }
    /// The `bot_id` of a bot or of an incoming webhook.
    package func bot(_ id: some PrefixedID) -> String {
        self.alias(of: .bot(UserID(high: id.high, low: id.low))) ?? self.text("B", id)
    }
    package func app(_ bot: UserID) -> String { self.alias(of: .app(bot)) ?? self.text("A", bot) }
    package func file(_ id: FileID) -> String { self.text("F", id) }
    package func scheduled(_ id: ScheduledID) -> String { self.text("Q", id) }

    package func group(_ id: UserGroupID) -> String {
        let group = self.aliases.isEmpty ? nil : self.groups.first { $0.id == id }
        return group.flatMap { self.alias(of: .group(handle: $0.handle)) } ?? self.text("S", id)
    }

    package func channel(_ id: ChannelID, _ type: ChannelType) -> String {
        self.alias(of: .channel(id)) ?? self.text(type == .direct ? "D" : "C", id)
    }
    package func channel(_ channel: ChannelRecord) -> String { self.channel(channel.id, channel.type) }

    package func team(_ cluster: ClusterID) -> String {
        self.alias(of: .workspace) ?? "T" + Base32.text(cluster.high, cluster.low).uppercased()
    }

    /// For a reference in a text, where a channel's type is not known.
    func reference(_ id: any PrefixedID) -> String {
        switch id {
        case let user as UserID: self.user(user)
        case let group as UserGroupID: self.group(group)
        default: self.channel(ChannelID(high: id.high, low: id.low), .public)
        }
    }

    private func alias(of subject: SlackAlias.Subject) -> String? {
        guard let createdAt = self.appCreatedAt, let alias = self.aliases.alias(of: subject),
            let since = alias.shownSince, since <= createdAt
        else { return nil }
        return alias.text
    }

    private func text(_ letter: String, _ id: some PrefixedID) -> String {
        self.isNative ? id.description : letter + Base32.text(id.high, id.low).uppercased()
    }

    // MARK: Reading

    package func userID(_ text: String) -> UserID? { self.aliases.userID(text) }
    package func channelID(_ text: String) -> ChannelID? { self.aliases.channelID(text) }

    package func groupID(_ text: String) -> UserGroupID? {
        guard let handle = self.aliases.groupHandle(text) else { return UserGroupID(slack: text) }
        return self.groups.first { $0.handle == handle }?.id
    }
}

extension SlackAliases {
    /// By an id in any form. A bot's `B…` and `A…` name its user too.
    func userID(_ text: String) -> UserID? {
        switch self[text] {
        case .user(let user), .bot(let user), .app(let user): user
        default: UserID(slack: text)
        }
    }

    func channelID(_ text: String) -> ChannelID? {
        if case .channel(let channel) = self[text] { channel } else { ChannelID(slack: text) }
    }

    func groupHandle(_ text: String) -> String? {
        if case .group(let handle) = self[text] { handle } else { nil }
    }
}

extension PrefixedID {
    fileprivate init?(_ text: String, letters: String) {
        if let id = Self(text) {
            self = id
            return
        }
        let rest = text.utf8.dropFirst()
        let (lower, upper) = (UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"))
        guard let first = text.utf8.first, letters.utf8.contains(first), rest.count == 26,
            !rest.contains(where: lower.contains),
            let (high, low) = Base32.pair(rest.map { upper.contains($0) ? $0 | 0x20 : $0 })
        else { return nil }
        self.init(high: high, low: low)
    }
}

extension UserID {
    /// Only Roost's own forms. `SlackIDs.userID` also knows what imports have kept.
    package init?(slack text: String) { self.init(text, letters: "UWBA") }
}

extension ChannelID {
    package init?(slack text: String) { self.init(text, letters: "CDG") }
}

extension FileID {
    package init?(slack text: String) { self.init(text, letters: "F") }
}

extension UserGroupID {
    package init?(slack text: String) { self.init(text, letters: "S") }
}

extension ScheduledID {
    package init?(slack text: String) { self.init(text, letters: "Q") }
}

extension ChannelType {
    /// The `channel_type` of events.
    package var slackName: String {
        switch self {
        case .public: "channel"
        case .private: "group"
        case .direct: "im"
        case .group: "mpim"
        }
    }
}
