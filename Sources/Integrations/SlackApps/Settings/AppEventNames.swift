/// The events that an app can subscribe to, by Slack's names.
package enum AppEventNames {
    /// `message` stands for the four names that begin with it.
    package static let all = [
        "app_home_opened", "app_mention", "channel_archive", "channel_rename", "channel_unarchive",
        "member_joined_channel", "member_left_channel", "message", "message.channels", "message.groups", "message.im",
        "message.mpim", "pin_added", "pin_removed", "reaction_added", "reaction_removed", "team_join", "user_change",
    ]
}
