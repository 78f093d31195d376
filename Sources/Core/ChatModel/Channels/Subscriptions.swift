import ClusterModel

// A subscription delivers the events of a bot's channels to its app. It is stored and scheduled as an outgoing webhook that has the
// bot's own id. It has no URL and no secret: the app's settings say where events go.

extension OutgoingHook {
    /// Has the app's version, so that a node can tell when its directory is behind.
    package init(subscriptionOf app: BotApp) {
        let isRunning = app.secrets != nil && !app.settings.isPaused
        self.init(
            id: HookID(subscriptionOf: app.bot), name: "", url: "", events: isRunning ? app.settings.eventKinds : [],
            channels: nil, secret: "", retrySeconds: [], createdBy: app.bot, createdAt: app.createdAt,
            version: app.version)
    }

    /// A webhook cannot have an empty URL.
    package var isSubscription: Bool { self.url.isEmpty }
}

extension HookID {
    package init(subscriptionOf bot: UserID) { self.init(high: bot.high, low: bot.low) }
}

extension EventKinds {
    /// For subscriptions only: an account was opened, other than by an import.
    package static let accountCreated = EventKinds(rawValue: 1 << 29)
    /// For subscriptions only: an account's name, picture, role or activation changed.
    package static let accountChanged = EventKinds(rawValue: 1 << 30)
    /// For subscriptions only: a public channel was created, with or without the bot.
    package static let channelCreated = EventKinds(rawValue: 1 << 31)
}

extension ChannelID {
    /// Stands for the directory's sequence of account events, which subscriptions read like a channel. A new account is
    /// a `memberJoined` there, and a changed one a `memberUpdated`.
    package static let accounts = ChannelID(high: 0, low: 0)
}

/// What a `channelUpdated` event changed. The event itself has only the new state.
package enum ChannelUpdate: UInt16, Sendable, Hashable, ByteCoded {
    case name = 1
    case topic = 2
    package static var wireName: StaticStringName { "ChannelUpdate" }
}
