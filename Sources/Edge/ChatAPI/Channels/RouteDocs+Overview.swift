import ChatModel
import ClientProtocol
import ClusterModel
import RouteKit

extension RouteDoc {
    static let getChannelOverview = RouteDoc(
        "getChannelOverview", .channels, "Get a channel's guests, pins, bookmarks and latest changes.",
        [.channel, .consistency],
        answers: [
            .ok(
                .object([
                    .init(
                        "guest_count", .described(.count, "Active guests among the members. 0 unless you are a member.")
                    ),
                    .init("guest_ids", .array(.id(UserID.self), count: 0...OverviewRoutes.guestsMax)),
                    .init("pinned_message_ids", .described(.array(.messageID), "The last pinned first.")),
                    .init("bookmarks", .array(Self.bookmark, count: 0...Bookmark.countMax)),
                    .init("changes", Self.changes),
                ]))
        ],
        details: .init(subject: "channel"),
        description: "Read it again after `channel.updated`, and after a guest joins or leaves.")

    static let listChannelChanges = RouteDoc(
        "listChannelChanges", .channels,
        "List changes of a channel's name, topic, members and bookmarks, newest first.",
        [.channel, .query("before", .seq, "Only changes before this sequence number."), .limit, .consistency],
        answers: [.ok(Self.changes)], details: .init(subject: "channel"),
        description: """
            People who join or leave a public channel by themselves are not listed, nor is imported history. \
            Changes never count as unread, and retention removes them like messages. A page has one item more \
            than `limit` if its last event changed two things.
            """)

    static let putBookmark = RouteDoc(
        "putBookmark", .channels, "Add a bookmark to a channel, or replace one.", [.channel, Self.bookmarkID],
        body: .json([.init("title", TextRule.displayName.schema), .init("url", Self.bookmarkURL)]),
        answers: [.ok(Self.bookmark)],
        refusals: [.forbidden, .channelArchived, .postingRestricted, .quota, .unsupportedVersion],
        details: .init(
            subject: "channel", forbidden: Self.bookmarkRight,
            quota: "A channel can have at most \(Bookmark.countMax) bookmarks. Remove one first."),
        description: """
            You choose the id. The URL must have no user name or password. Each change produces a \
            `channel.updated` event. Retention does not remove bookmarks, and exports do not contain them.
            """)

    static let removeBookmark = RouteDoc(
        "removeBookmark", .channels, "Remove a bookmark from a channel.", [.channel, Self.bookmarkID],
        answers: [.noContent],
        refusals: [.forbidden, .channelArchived, .postingRestricted, .quota, .unsupportedVersion],
        details: .init(subject: "channel", forbidden: Self.bookmarkRight))

    static let listSeen = RouteDoc(
        "listSeen", .channels,
        "List how far the others in a direct conversation have read. You and they must have turned on `preferences.seen`.",
        [.channel],
        answers: [
            .ok(.object(Component.listFields(.object([.init("user_id", .id(UserID.self)), .init("read_seq", .seq)]))))
        ],
        refusals: [.forbidden], details: .init(subject: "channel"),
        description: """
            A marker is shown as it is now, even if it was moved while the preference was off. Other types of \
            channel get 403.
            """)

    static let announceSeen = RouteDoc(
        "announceSeen", .channels,
        "Send your read marker of a direct conversation as `seen.updated` to those who may see it.", [.channel],
        answers: [.noContent], refusals: [.forbidden, .userDeactivated], details: .init(subject: "channel"),
        description: "Call it after you have moved the marker.")

    private static let bookmarkRight = "Only members who are not guests can change a channel's bookmarks."
    private static let bookmarkID = Parameter.path(
        "bookmark_id", .text(pattern: Schema.sectionPattern), "An id of your choice.")
    private static let bookmarkURL = Schema.described(
        .text(bytesMax: FormLimits.urlBytesMax), "Starts with `https://` or `http://` and a valid host.")
    private static let bookmark = Schema.object([.init("id", .text), .init("title", .text), .init("url", .text)])

    private static let changes = Schema.object([
        .init(
            "items",
            .array(
                .object([
                    .init("type", .choice(ChannelChange.Kind.allCases.map(\.name))),
                    .init("seq", .seq),
                    .init("at", .time),
                    .init("actor_id", .id(UserID.self)),
                    .init("user_id", .nullable(.described(.id(UserID.self), "The member who was added or removed."))),
                    .init(
                        "text", .described(.text, "The new name or topic, or the bookmark's title. Otherwise empty.")),
                    .init(
                        "previous", .described(.text, "The name or bookmark title before the change. Otherwise empty.")),
                ]))),
        .init("has_more", .described(.bool, "Pass the last `seq` as `before` to get older changes.")),
    ])
}
