import ChatModel

/// The events that an app can subscribe to, by Slack's names.
package enum AppEventNames {
    /// `message` stands for the four names that begin with it.
    package static let all =
        (SlackEventType.allCases.map(\.rawValue) + ChannelType.allCases.map(\.messageEventName) + ["app_home_opened"])
        .sorted()
}
