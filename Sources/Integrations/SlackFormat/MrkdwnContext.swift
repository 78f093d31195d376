import ChatModel

/// Resolves the references in a text. Each closure gets the id (or name) and the label that the sender wrote.
///
/// A reference that resolves to nil stays text.
package struct MrkdwnNames: Sendable {
    /// `<@U1|ada>` to a username, without `@`.
    let user: @Sendable (String, String?) -> String?
    /// `<#C1|ops>`. Roost's own channel ids need no resolver.
    let channel: @Sendable (String, String?) -> ChannelID?
    /// `<!subteam^S1|@ops>` to the handle of a user group, without `@`.
    let group: @Sendable (String, String?) -> String?

    package init(
        user: @escaping @Sendable (String, String?) -> String? = { _, _ in nil },
        channel: @escaping @Sendable (String, String?) -> ChannelID? = { _, _ in nil },
        group: @escaping @Sendable (String, String?) -> String? = { _, _ in nil }
    ) {
        self.user = user
        self.channel = channel
        self.group = group
    }
}

/// How the texts of one message are read, and whom they have mentioned so far.
package struct MrkdwnContext: Sendable {
    package enum Dialect: Sendable {
        /// Slack's markup.
        case mrkdwn
        /// Mattermost's: Markdown, plus Slack's references in angle brackets.
        case markdown
    }

    let names: MrkdwnNames
    let dialect: Dialect
    package private(set) var call: HookPost.Call?
    /// The users and groups that were resolved, each once. The text has them as `@name`.
    package private(set) var mentioned: [String] = []
    private var seen: Set<String> = []

    package init(names: MrkdwnNames = MrkdwnNames(), dialect: Dialect = .mrkdwn) {
        self.names = names
        self.dialect = dialect
    }

    /// `@channel` reaches more people than `@here`, so it wins.
    mutating func add(_ call: HookPost.Call) {
        if self.call != .channel { self.call = call }
    }

    mutating func mention(_ name: String) {
        if self.seen.insert(name).inserted { self.mentioned.append(name) }
    }
}
