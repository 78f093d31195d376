import ChatModel
import ClusterModel

/// The form in which a caller gets ids. Arguments are accepted in either form.
package enum SlackIDs: Hashable, Sendable {
    /// A letter and the id's 26 characters in upper case. Apps check the letter, and use `ts` as a time.
    case slack
    /// Roost's own ids, with a message's id as its `ts`. Tokens that are not an app's get these.
    case native

    package func user(_ id: UserID) -> String { self.text("U", id) }
    /// The `bot_id` of a bot or of an incoming webhook.
    package func bot(_ id: some PrefixedID) -> String { self.text("B", id) }
    package func app(_ bot: UserID) -> String { self.text("A", bot) }
    package func file(_ id: FileID) -> String { self.text("F", id) }
    package func group(_ id: UserGroupID) -> String { self.text("S", id) }
    package func scheduled(_ id: ScheduledID) -> String { self.text("Q", id) }
    package func channel(_ id: ChannelID, _ type: ChannelType) -> String { self.text(type == .direct ? "D" : "C", id) }
    package func channel(_ channel: ChannelRecord) -> String { self.channel(channel.id, channel.type) }
    package func team(_ cluster: ClusterID) -> String { "T" + Base32.text(cluster.high, cluster.low).uppercased() }

    package func ts(_ message: MessageView) -> String { self.ts(message.id, message.createdAt) }

    package func ts(_ message: MessageID, _ createdAt: Timestamp) -> String {
        self == .native ? message.description : SlackTimestamp(createdAt, seq: message.seq).description
    }

    /// For a reference in a text, where a channel's type is not known.
    func reference(_ id: any PrefixedID) -> String {
        self.text(id is UserID ? "U" : id is UserGroupID ? "S" : "C", id)
    }

    private func text(_ letter: String, _ id: some PrefixedID) -> String {
        self == .native ? id.description : letter + Base32.text(id.high, id.low).uppercased()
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
    /// A bot's `B…` and `A…` name its user too.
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
