import ChatModel
import ClientProtocol

// What the contract says of what belongs to one person: settings, inbox, drafts, scheduled messages, reminders.

extension RouteDoc {
    static let getSettings = RouteDoc(
        "getSettings", .own, "One's own settings.", [.consistency], answers: [.ok(.ref(.settings))])

    static let putSettings = RouteDoc(
        "putSettings", .own, "Replaces one's own settings; what is absent gets its default.",
        body: .json(Self.settingsFields(isPatch: false)), answers: [.ok(.ref(.settings), "As they are now.")])

    static let changeSettings = RouteDoc(
        "changeSettings", .own,
        "Changes one's own settings by a JSON Merge Patch (RFC 7396): what is absent stays, null removes a value.",
        body: .json(Self.settingsFields(isPatch: true)), answers: [.ok(.ref(.settings), "As they are now.")],
        refusals: [.conflict])

    /// - Parameter isPatch: whether they are merged into what there is: then every value may be left out or removed.
    private static func settingsFields(isPatch: Bool) -> [Schema.Field] {
        let override = Schema.object([.optional("level", .notifyLevel), .optional("muted", .bool)])
        let offset = Schema.described(.utcOffset, "Counts where no zone is named.")
        let days = Schema.described(.array(.integer(1...7)), "1 is Monday; all when absent.")
        let quietHours: [Schema.Field] = [
            .init("from", .minuteOfDay, isRequired: !isPatch),
            .init("to", .minuteOfDay, isRequired: !isPatch),
            .optional(
                "time_zone",
                .described(
                    .choice(QuietHours.zoneNames),
                    "The hours follow its summer time. Older names of a zone are taken, too.")),
            .init("utc_offset_minutes", isPatch ? .nullable(offset) : offset, isRequired: false),
            .init("days", isPatch ? .nullable(days) : days, isRequired: false),
        ]
        let notifications: [Schema.Field] = [
            .optional("level", .notifyLevel),
            .optional(
                "channels",
                .map(
                    isPatch ? .nullable(override) : override,
                    keys: Schema.pattern(ChannelID.self), countMax: UserSettings.overridesMax)),
            .optional("quiet_hours", .object(quietHours)),
        ]
        return [
            .optional("notifications", .object(notifications)),
            .optional("theme", Self.token),
            .optional("language", Self.token),
        ]
    }

    private static let token: Schema = {
        guard case .string(var form) = TextRule.topic.schema else { return TextRule.topic.schema }
        form.bytesMax = FormLimits.tokenBytesMax
        return .string(form)
    }()

    static let listNotifications = RouteDoc(
        "listNotifications", .own, "What one was told of, newest first.",
        [
            .query("type", .notificationType, "Only these."),
            .query("unread", .bool, "Only those that were not read."),
        ] + Parameter.page,
        answers: [
            .ok(
                .object(
                    Component.listFields(.ref(.notification))
                        + [.init("unread", .described(.count, "Unread ones of every type."))]))
        ])

    static let readNotifications = RouteDoc(
        "readNotifications", .own, "Marks notifications as read: some by their ids, or all up to one.",
        body: .json(
            .anyOf([
                .object([
                    .init("ids", Self.notificationIDs),
                    .optional("through", .notificationID),
                ]),
                .object([
                    .optional("ids", Self.notificationIDs),
                    .init("through", .notificationID),
                ]),
            ])),
        answers: [.ok(.object([.init("unread", .count)]), "How many are left.")])

    private static let notificationIDs = Schema.array(.notificationID, count: 0...FormLimits.notificationsReadMax)

    // MARK: Drafts

    private static let draftPlace: [Parameter] = [
        .path("channel_id", .id(ChannelID.self), "The channel."),
        .query("thread_id", .messageID, "The root of a thread of the channel."),
    ]

    static let listDrafts = RouteDoc(
        "listDrafts", .own, "All drafts.", [.consistency], answers: [.ok(.list(.draft))])

    static let putDraft = RouteDoc(
        "putDraft", .own, "Keeps what one has begun to write in a channel or thread. A blank text removes it.",
        Self.draftPlace,
        body: .json([.init("text", .text(bytesMax: MessageContent.textBytesMax))]),
        answers: [.ok(.ref(.draft), "As it is kept.")],
        refusals: [.quota, .userDeactivated])

    static let deleteDraft = RouteDoc(
        "deleteDraft", .own, "Throws a draft away, if there is one.", Self.draftPlace, answers: [.noContent])

    // MARK: Scheduled messages

    static let listScheduled = RouteDoc(
        "listScheduled", .own, "What one lets be posted later.", [.consistency],
        answers: [.ok(.list(.scheduledMessage))])

    static let schedule = RouteDoc(
        "schedule", .own, "Has a message posted later, within 120 days.",
        body: .json(
            Self.messageFields + [
                .optional("thread_id", .described(.messageID, "A message of the channel.")),
                .init("send_at", .described(.time, "Must lie ahead.")),
            ]),
        answers: [.created(.ref(.scheduledMessage))],
        refusals: [.notFound, .forbidden, .quota, .userDeactivated, .alreadyExists])

    static let changeScheduled = RouteDoc(
        "changeScheduled", .own, "Gives a scheduled message another text or time; what is left out stays.",
        [.path("id", .id(ScheduledID.self), "The scheduled message.")],
        body: .json([
            .optional("text", TextRule.messageText.schema),
            .optional("send_at", .described(.time, "Must lie ahead.")),
        ]),
        answers: [.ok(.ref(.scheduledMessage), "As it is now.")])

    static let cancelScheduled = RouteDoc(
        "cancelScheduled", .own, "Takes a scheduled message back.",
        [.path("id", .id(ScheduledID.self), "The scheduled message.")], answers: [.noContent])

    // MARK: Reminders

    static let listReminders = RouteDoc(
        "listReminders", .own, "What one wants to be told.", [.consistency], answers: [.ok(.list(.reminder))])

    static let setReminder = RouteDoc(
        "setReminder", .own, "Has oneself told of a message or a text at a time, within five years.",
        body: .json(
            .anyOf([
                .object([
                    .init("message_id", .messageID),
                    .optional("text", Self.reminderText),
                    .init("at", .described(.time, "Must lie ahead.")),
                ]),
                .object([
                    .optional("message_id", .messageID),
                    .init("text", .text(1...FormLimits.reasonBytesMax)),
                    .init("at", .described(.time, "Must lie ahead.")),
                ]),
            ])),
        answers: [.created(.ref(.reminder))], refusals: [.notFound, .quota, .userDeactivated, .alreadyExists])

    private static let reminderText = Schema.text(bytesMax: FormLimits.reasonBytesMax)

    static let cancelReminder = RouteDoc(
        "cancelReminder", .own, "Takes a reminder back.", [.path("id", .id(ReminderID.self), "The reminder.")],
        answers: [.noContent])
}
