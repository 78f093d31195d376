import ChatModel
import ClientProtocol

// What belongs to one person, as `JSONWriter+Notifications` and `JSONWriter+Settings` write it.

extension Component {
    static let settingsSchema = Schema.object([
        .init(
            "notifications",
            .object([
                .init("level", .notifyLevel),
                .init(
                    "channels",
                    .map(
                        .object([.init("level", .nullable(.notifyLevel)), .init("muted", .bool)]),
                        keys: Schema.pattern(ChannelID.self), countMax: UserSettings.overridesMax)),
                .init("quiet_hours", .nullable(.object(Self.quietHoursFields))),
                .init("keywords", .array(.text, count: 0...UserSettings.keywordsMax)),
                .init("push", .described(.bool, "Whether notifications are sent to your push devices.")),
                .init("mail", .described(.bool, "Whether unread notifications are sent by mail.")),
            ])),
        .init("theme", .text),
        .init("language", .text),
    ])

    private static let quietHoursFields: [Schema.Field] = [
        .init("from", .minuteOfDay),
        .init("to", .minuteOfDay),
        .init("utc_offset_minutes", .described(.utcOffset, "The UTC offset at the time the settings were saved.")),
        .sometimes("time_zone", .described(.text, "Present if a time zone was set.")),
        .init("days", .described(.array(.integer(1...7), count: 0...7), "Days of the week; 1 is Monday.")),
    ]

    static let notificationSchema = Schema.object([
        .init("id", .notificationID),
        .init("type", .notificationType),
        .init("channel_id", .nullable(.id(ChannelID.self))),
        .init("message_id", .nullable(.messageID)),
        .init("actor_id", .nullable(.id(UserID.self))),
        .sometimes(
            "text",
            .described(.text, "The text of a reminder, or the start of a scheduled message that could not be sent.")),
        .init("read", .bool),
        .init("at", .time),
        .sometimes(
            "message",
            .described(
                .ref(.message), "The related message, if you can read it. Absent in `notification.created` events.")),
    ])

    static let draftSchema = Schema.object([
        .init("channel_id", .id(ChannelID.self)),
        .init("thread_id", .nullable(.messageID)),
        .init("text", .text),
        .init("updated_at", .time),
    ])

    static let scheduledMessageSchema = Schema.object([
        .init("id", .id(ScheduledID.self)),
        .init("channel_id", .id(ChannelID.self)),
        .init("thread_id", .nullable(.messageID)),
        .sometimes("also_in_channel", .bool),
        .init("text", .text),
        .init("files", .array(Self.attachedFileSchema, count: 0...MessageContent.filesMax)),
        .init("send_at", .time),
        .init("created_at", .time),
    ])

    static let reminderSchema = Schema.object([
        .init("id", .id(ReminderID.self)),
        .init("message_id", .nullable(.messageID)),
        .init("text", .text),
        .init("at", .time),
    ])
}
