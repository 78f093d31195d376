import ChatMachine
import ChatModel
import ClusterModel

/// Preferences, bookmarks, channel changes and "Seen". All bytes of an id are alike, so the golden table can be read.
enum OverviewSamples {
    private static let channel = ChannelID(high: 0x0101_0101_0101_0101, low: 0x0101_0101_0101_0101)
    private static let person = UserID(high: 0x0202_0202_0202_0202, low: 0x0202_0202_0202_0202)
    private static let actor = Principal(
        user: Self.person, role: .member, session: SessionID(high: 0x0303_0303_0303_0303, low: 0x0303_0303_0303_0303))

    static let bookmark = Bookmark(id: "a", title: "b", url: "c")

    static var settings: UserSettings {
        var settings = UserSettings.initial
        settings.preferences.clock = .twentyFourHours
        settings.preferences.sharesSeen = true
        return settings
    }

    static var all: [Sample] {
        let change = ChannelChange(
            .renamed, seq: 4, at: Timestamp(milliseconds: 5), actor: Self.person, text: "a", previous: "b")
        return [
            Sample("putSettingsWithPreferences", PutSettingsWithPreferences(Self.person, Self.settings)),
            Sample("setBookmark", SetBookmark(Self.bookmark, in: Self.channel, by: Self.actor)),
            Sample("channelLinks", GetChannelLinks(Self.channel, viewer: Self.actor)),
            Sample("channelChanges", ListChannelChanges(Self.channel, viewer: Self.actor, before: 9, limit: 6)),
            Sample("any", ChannelLinks(pins: [4], bookmarks: [Self.bookmark])),
            Sample("any", change),
            Sample("seen", UserNotice.seen(Self.channel, by: Self.person, through: 4)),
        ]
    }
}
