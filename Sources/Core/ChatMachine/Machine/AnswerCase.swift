import ChatModel
import ClusterModel

/// A case of `QueryAnswer` and the type that it carries: the one place where the two meet.
package struct AnswerCase<Answer>: Sendable {
    package let wrap: @Sendable (Answer) -> QueryAnswer
    /// nil for any other case, and for a value of another type.
    package let unwrap: @Sendable (QueryAnswer) -> Answer?
}

// MARK: Results of any type

extension AnswerCase where Answer: Sendable {
    package static func value() -> Self where Answer: Wire {
        Self(write: { $1.write($0) }, read: { reader throws(WireError) in try reader.read() })
    }

    package static func list<Element: Wire>() -> Self where Answer == [Element] {
        Self(write: { $1.write($0) }, read: { reader throws(WireError) in try reader.readArray() })
    }

    package static func optional<Wrapped: Wire>() -> Self where Answer == Wrapped? {
        Self(write: { $1.write($0) }, read: { reader throws(WireError) in try reader.readOptional() })
    }

    private init(
        write: @escaping @Sendable (Answer, inout ByteWriter) -> Void,
        read: @escaping @Sendable (inout ByteReader) throws(WireError) -> Answer
    ) {
        self.init(
            wrap: { .value(AnswerValue($0, write: write)) },
            unwrap: { answer in
                guard case .value(let value) = answer else { return nil }
                return try? value.value(read: read)
            })
    }
}

// MARK: Results with tags of their own

extension AnswerCase<NameOwner?> {
    package static var nameOwner: Self {
        Self(wrap: { .nameOwner($0) }, unwrap: { if case .nameOwner(let value) = $0 { .some(value) } else { nil } })
    }
}
extension AnswerCase<[ListedChannel]> {
    package static var listedChannels: Self {
        Self(wrap: { .listedChannels($0) }, unwrap: { if case .listedChannels(let value) = $0 { value } else { nil } })
    }
}
extension AnswerCase<[AccountRecord]> {
    package static var accounts: Self {
        Self(wrap: { .accounts($0) }, unwrap: { if case .accounts(let value) = $0 { value } else { nil } })
    }
}
extension AnswerCase<[InviteRecord]> {
    package static var invites: Self {
        Self(wrap: { .invites($0) }, unwrap: { if case .invites(let value) = $0 { value } else { nil } })
    }
}
extension AnswerCase<WorkspaceSettings> {
    package static var workspace: Self {
        Self(wrap: { .workspace($0) }, unwrap: { if case .workspace(let value) = $0 { value } else { nil } })
    }
}
extension AnswerCase<[EmojiRecord]> {
    package static var emoji: Self {
        Self(wrap: { .emoji($0) }, unwrap: { if case .emoji(let value) = $0 { value } else { nil } })
    }
}
extension AnswerCase<[FlagRecord]> {
    package static var flags: Self {
        Self(wrap: { .flags($0) }, unwrap: { if case .flags(let value) = $0 { value } else { nil } })
    }
}
extension AnswerCase<[OutgoingHook]> {
    package static var outgoingHooks: Self {
        Self(wrap: { .outgoingHooks($0) }, unwrap: { if case .outgoingHooks(let value) = $0 { value } else { nil } })
    }
}
extension AnswerCase<[HookDelivery]> {
    package static var deliveries: Self {
        Self(wrap: { .deliveries($0) }, unwrap: { if case .deliveries(let value) = $0 { value } else { nil } })
    }
}
extension AnswerCase<[BotRecord]> {
    package static var bots: Self {
        Self(wrap: { .bots($0) }, unwrap: { if case .bots(let value) = $0 { value } else { nil } })
    }
}
extension AnswerCase<UserRecord> {
    package static var user: Self {
        Self(wrap: { .user($0) }, unwrap: { if case .user(let value) = $0 { value } else { nil } })
    }
}
extension AnswerCase<SessionRecord> {
    package static var session: Self {
        Self(wrap: { .session($0) }, unwrap: { if case .session(let value) = $0 { value } else { nil } })
    }
}
extension AnswerCase<[ChannelID]> {
    package static var memberships: Self {
        Self(wrap: { .memberships($0) }, unwrap: { if case .memberships(let value) = $0 { value } else { nil } })
    }
}
extension AnswerCase<UserSettings> {
    package static var settings: Self {
        Self(wrap: { .settings($0) }, unwrap: { if case .settings(let value) = $0 { value } else { nil } })
    }
}
extension AnswerCase<[SessionView]> {
    package static var sessions: Self {
        Self(wrap: { .sessions($0) }, unwrap: { if case .sessions(let value) = $0 { value } else { nil } })
    }
}
extension AnswerCase<[Draft]> {
    package static var drafts: Self {
        Self(wrap: { .drafts($0) }, unwrap: { if case .drafts(let value) = $0 { value } else { nil } })
    }
}
extension AnswerCase<[ScheduledMessage]> {
    package static var scheduled: Self {
        Self(wrap: { .scheduled($0) }, unwrap: { if case .scheduled(let value) = $0 { value } else { nil } })
    }
}
extension AnswerCase<[Reminder]> {
    package static var reminders: Self {
        Self(wrap: { .reminders($0) }, unwrap: { if case .reminders(let value) = $0 { value } else { nil } })
    }
}
extension AnswerCase<[SavedMessage]> {
    package static var saved: Self {
        Self(wrap: { .saved($0) }, unwrap: { if case .saved(let value) = $0 { value } else { nil } })
    }
}
extension AnswerCase<StoredAnswer?> {
    package static var keyedAnswer: Self {
        Self(wrap: { .keyedAnswer($0) }, unwrap: { if case .keyedAnswer(let value) = $0 { .some(value) } else { nil } })
    }
}
extension AnswerCase<[ChannelView]> {
    package static var channels: Self {
        Self(wrap: { .channelViews($0) }, unwrap: { if case .channelViews(let value) = $0 { value } else { nil } })
    }
}
extension AnswerCase<[MemberRecord]> {
    package static var members: Self {
        Self(wrap: { .members($0) }, unwrap: { if case .members(let value) = $0 { value } else { nil } })
    }
}
extension AnswerCase<[HookRecord]> {
    package static var hooks: Self {
        Self(wrap: { .hooks($0) }, unwrap: { if case .hooks(let value) = $0 { value } else { nil } })
    }
}
extension AnswerCase<HookRecord> {
    package static var hook: Self {
        Self(wrap: { .hooks([$0]) }, unwrap: { if case .hooks(let values) = $0 { values.first } else { nil } })
    }
}
extension AnswerCase<[MessageEdit]> {
    package static var edits: Self {
        Self(wrap: { .edits($0) }, unwrap: { if case .edits(let value) = $0 { value } else { nil } })
    }
}
extension AnswerCase<[ReactionGroup]> {
    package static var reactions: Self {
        Self(wrap: { .reactions($0) }, unwrap: { if case .reactions(let value) = $0 { value } else { nil } })
    }
}
extension AnswerCase<[UserID]> {
    package static var users: Self {
        Self(wrap: { .users($0) }, unwrap: { if case .users(let value) = $0 { value } else { nil } })
    }
}
extension AnswerCase<[MessageID]> {
    package static var messageIDs: Self {
        Self(wrap: { .messageIDs($0) }, unwrap: { if case .messageIDs(let value) = $0 { value } else { nil } })
    }
}
extension AnswerCase<[FileRecord]> {
    package static var files: Self {
        Self(wrap: { .files($0) }, unwrap: { if case .files(let value) = $0 { value } else { nil } })
    }
}
extension AnswerCase<[KeptFile]> {
    package static var keptFiles: Self {
        Self(wrap: { .keptFiles($0) }, unwrap: { if case .keptFiles(let value) = $0 { value } else { nil } })
    }
}
extension AnswerCase<UInt64> {
    package static var fileBytes: Self {
        Self(wrap: { .fileBytes($0) }, unwrap: { if case .fileBytes(let value) = $0 { value } else { nil } })
    }
}
extension AnswerCase<FileRecord> {
    package static var file: Self {
        Self(wrap: { .files([$0]) }, unwrap: { if case .files(let values) = $0 { values.first } else { nil } })
    }
}
extension AnswerCase<(file: FileRecord, pieces: [FilePiece])> {
    package static var filePieces: Self {
        Self(
            wrap: { .filePieces($0.file, $0.pieces) },
            unwrap: { if case .filePieces(let file, let pieces) = $0 { (file, pieces) } else { nil } })
    }
}
extension AnswerCase<AccountRecord> {
    package static var account: Self {
        Self(wrap: { .accounts([$0]) }, unwrap: { if case .accounts(let values) = $0 { values.first } else { nil } })
    }
}
extension AnswerCase<ChannelView> {
    package static var channel: Self {
        Self(
            wrap: { .channelViews([$0]) },
            unwrap: { if case .channelViews(let values) = $0 { values.first } else { nil } })
    }
}
extension AnswerCase<MemberRecord> {
    package static var member: Self {
        Self(wrap: { .members([$0]) }, unwrap: { if case .members(let values) = $0 { values.first } else { nil } })
    }
}
extension AnswerCase<(messages: [MessageView], head: UInt64)> {
    package static var messages: Self {
        Self(
            wrap: { .views($0.messages, head: $0.head) },
            unwrap: { if case .views(let messages, let head) = $0 { (messages, head) } else { nil } })
    }
}
extension AnswerCase<(events: [DurableEvent], head: UInt64)> {
    package static var events: Self {
        Self(
            wrap: { .events($0.events, head: $0.head) },
            unwrap: { if case .events(let events, let head) = $0 { (events, head) } else { nil } })
    }
}
extension AnswerCase<(entries: [AuditEntry], before: UInt64?)> {
    package static var audit: Self {
        Self(
            wrap: { .audit($0.entries, before: $0.before) },
            unwrap: { if case .audit(let entries, let before) = $0 { (entries, before) } else { nil } })
    }
}
extension AnswerCase<(user: UserRecord, profile: ProfileExtra)> {
    package static var profile: Self {
        Self(
            wrap: { .profile($0.user, $0.profile) },
            unwrap: { if case .profile(let user, let profile) = $0 { (user, profile) } else { nil } })
    }
}
extension AnswerCase<(notifications: [NotificationView], unread: UInt32)> {
    package static var notifications: Self {
        Self(
            wrap: { .notifications($0.notifications, unread: $0.unread) },
            unwrap: {
                if case .notifications(let notifications, let unread) = $0 { (notifications, unread) } else { nil }
            })
    }
}
extension AnswerCase<(channels: [ChannelID], settings: UserSettings)> {
    package static var sidebar: Self {
        Self(
            wrap: { .sidebar($0.channels, $0.settings) },
            unwrap: { if case .sidebar(let channels, let settings) = $0 { (channels, settings) } else { nil } })
    }
}
extension AnswerCase<(threads: [FollowedThread], unread: UInt32)> {
    package static var followedThreads: Self {
        Self(
            wrap: { .followedThreads($0.threads, unread: $0.unread) },
            unwrap: { if case .followedThreads(let threads, let unread) = $0 { (threads, unread) } else { nil } })
    }
}
extension AnswerCase<(channels: [ChannelView], unreadThreads: [MessageID])> {
    package static var ownChannels: Self {
        Self(
            wrap: { .ownChannels($0.channels, unreadThreads: $0.unreadThreads) },
            unwrap: { if case .ownChannels(let channels, let threads) = $0 { (channels, threads) } else { nil } })
    }
}
extension AnswerCase<(channels: [ChannelView], unreadThreads: [MessageID])> {
    package static var sidebarChannels: Self {
        Self(
            wrap: { .sidebarChannels($0.channels, unreadThreads: $0.unreadThreads) },
            unwrap: { if case .sidebarChannels(let channels, let threads) = $0 { (channels, threads) } else { nil } })
    }
}
extension AnswerCase<(hits: [SearchHit], isComplete: Bool)> {
    package static var hits: Self {
        Self(
            wrap: { .hits($0.hits, isComplete: $0.isComplete) },
            unwrap: { if case .hits(let hits, let isComplete) = $0 { (hits, isComplete) } else { nil } })
    }
}
extension AnswerCase<MessageView?> {
    /// The projection alone has messages, so that no machine answers with one.
    package static var message: Self {
        Self(
            wrap: { .views($0.map { [$0] } ?? [], head: 0) },
            unwrap: { if case .views(let messages, _) = $0 { .some(messages.first) } else { nil } })
    }
}
extension AnswerCase<(root: MessageView, replies: [MessageView], state: ThreadState)> {
    package static var thread: Self {
        Self(
            wrap: { .thread($0.root, $0.replies, $0.state) },
            unwrap: { answer in
                guard case .thread(let root, let replies, let state) = answer else { return nil }
                return (root, replies, state)
            })
    }
}
