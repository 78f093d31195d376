import ClusterModel

// What a person shows of itself and how it wants to be told of things.

/// What leads to a notification.
package enum NotifyLevel: UInt16, Sendable, Hashable, NamedCase {
    case all = 1
    case mentions = 2
    case none = 3

    package var name: String {
        switch self {
        case .all: "all"
        case .mentions: "mentions"
        case .none: "none"
        }
    }
}

/// Whether a person can be reached.
package enum PresenceStatus: UInt16, Sendable, Hashable, NamedCase {
    case online = 1
    case away = 2
    case dnd = 3
    case offline = 4

    package var name: String {
        switch self {
        case .online: "online"
        case .away: "away"
        case .dnd: "dnd"
        case .offline: "offline"
        }
    }
}

/// A change of one's own profile: what is nil or kept stays.
package struct ProfilePatch: Hashable, Sendable {
    package var displayName: String?
    package var email: Change<String>
    package var statusText: String?
    package var statusUntil: Change<Timestamp>
    package var avatar: Change<FileID>

    package init(
        displayName: String? = nil, email: Change<String> = .keep, statusText: String? = nil,
        statusUntil: Change<Timestamp> = .keep, avatar: Change<FileID> = .keep
    ) {
        self.displayName = displayName
        self.email = email
        self.statusText = statusText
        self.statusUntil = statusUntil
        self.avatar = avatar
    }
}

/// A change of the profile fields that data version 4 added.
package struct ProfileDetailsPatch: Hashable, Sendable {
    package var title: String?
    package var timeZone: Change<String>

    package init(title: String? = nil, timeZone: Change<String> = .keep) {
        self.title = title
        self.timeZone = timeZone
    }

    package var isEmpty: Bool { self.title == nil && self.timeZone == .keep }
}

/// What a profile holds beside the user's record.
package struct ProfileExtra: Hashable, Sendable {
    package var statusText: String
    package var statusUntil: Timestamp?
    package var avatar: FileID?
    /// The job title, or empty. Since data version 4.
    package var title: String
    /// A name from the tz database, such as `Europe/Berlin`. Since data version 4.
    package var timeZone: String?
    /// Whether the user has proven that `UserRecord.email` is theirs. Since data version 4.
    package var isEmailVerified = false

    package init(
        statusText: String, statusUntil: Timestamp?, avatar: FileID?, title: String = "", timeZone: String? = nil
    ) {
        self.statusText = statusText
        self.statusUntil = statusUntil
        self.avatar = avatar
        self.title = title
        self.timeZone = timeZone
    }
}

/// How one channel differs from a person's own settings.
package struct ChannelOverride: Hashable, Sendable {
    package let channel: ChannelID
    package var level: NotifyLevel?
    package var muted: Bool

    package init(channel: ChannelID, level: NotifyLevel?, muted: Bool) {
        self.channel = channel
        self.level = level
        self.muted = muted
    }
}

/// When notifications make no noise, on the person's own clock.
package struct QuietHours: Hashable, Sendable {
    /// Local minute of the day at which it begins, 0–1439.
    package var fromMinute: UInt16
    /// Local minute at which it ends; before `fromMinute`: on the next day.
    package var toMinute: UInt16
    /// What local time is ahead of UTC.
    package var offsetMinutes: Int16
    /// Bit 0 is Monday; the day on which it begins.
    package var days: UInt8
    /// Of a person who has named a zone: when the offset changes.
    package var zone: ZoneOffsets?

    package init(
        fromMinute: UInt16, toMinute: UInt16, offsetMinutes: Int16, days: UInt8, zone: ZoneOffsets? = nil
    ) {
        self.fromMinute = fromMinute
        self.toMinute = toMinute
        self.offsetMinutes = offsetMinutes
        self.days = days
        self.zone = zone
    }
}

/// A person's own settings, replaced as a whole.
package struct UserSettings: Hashable, Sendable {
    package var level: NotifyLevel
    /// Sorted by channel, at most 1,000.
    package var overrides: [ChannelOverride]
    package var quiet: QuietHours?
    package var theme: String
    package var language: String
    /// Words and phrases that notify, as the user typed them.
    package var keywords: [String] = []
    /// Whether notifications are also sent to the user's push devices.
    package var wantsPush = true
    /// Whether unread notifications are also sent by mail.
    package var wantsMail = true
    package var preferences = Preferences()

    package init(level: NotifyLevel, overrides: [ChannelOverride], quiet: QuietHours?, theme: String, language: String)
    {
        self.level = level
        self.overrides = overrides
        self.quiet = quiet
        self.theme = theme
        self.language = language
    }
}

/// Where a session was begun; shown to its owner only.
package struct SessionDetail: Hashable, Sendable {
    package let userAgent: String
    package let address: String

    package init(userAgent: String, address: String) {
        self.userAgent = userAgent
        self.address = address
    }
}

/// A session as its owner's list shows it.
package struct SessionView: Hashable, Sendable {
    package let session: SessionRecord
    package let detail: SessionDetail?

    package init(session: SessionRecord, detail: SessionDetail?) {
        self.session = session
        self.detail = detail
    }
}

/// How a person wants to be seen, whatever its devices do.
package struct PresenceChoice: Hashable, Sendable {
    package var status: PresenceStatus
    package var until: Timestamp?

    package init(status: PresenceStatus, until: Timestamp?) {
        self.status = status
        self.until = until
    }
}

/// What a request with an idempotency key was answered, to be answered again.
package struct StoredAnswer: Hashable, Sendable {
    package let status: UInt16
    /// At most 8 KiB.
    package let body: [UInt8]

    package init(status: UInt16, body: [UInt8]) {
        self.status = status
        self.body = body
    }
}

/// A field of a patch: left as it is, given a value, or emptied.
package enum Change<Value> {
    case keep
    case set(Value)
    case clear

    /// What becomes of a field that holds `old`.
    package func applied(to old: Value?) -> Value? {
        switch self {
        case .keep: old
        case .set(let value): value
        case .clear: nil
        }
    }
}

extension Change: Equatable where Value: Equatable {}
extension Change: Hashable where Value: Hashable {}
extension Change: Sendable where Value: Sendable {}

extension UserSettings {
    package static let overridesMax = 1000
    package static let keywordsMax = 50
    package static let keywordBytesMax = 100

    /// True if a field of data version 4 differs from its default. Older nodes cannot decode such settings.
    package var isExtended: Bool { !self.keywords.isEmpty || !self.wantsPush || !self.wantsMail }
    /// The same for data version 5.
    package var hasPreferences: Bool { self.preferences != Preferences() }

    /// Whether the commands of data versions 1 to 3 may carry them.
    package var isBasic: Bool { !self.isExtended && !self.hasPreferences }

    /// Those of a person who has set nothing.
    package static let initial = UserSettings(level: .mentions, overrides: [], quiet: nil, theme: "", language: "")
}
