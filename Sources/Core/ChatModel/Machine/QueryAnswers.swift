import ClusterModel

// What a shard answers to queries.

/// A channel and its viewer's place in it.
package struct ChannelState: Hashable, Sendable {
    package let channel: ChannelRecord
    /// The viewer's membership, nil when it is not in it.
    package let member: MemberRecord?

    package init(channel: ChannelRecord, member: MemberRecord?) {
        self.channel = channel
        self.member = member
    }
}

package enum HistoryPosition: Hashable, Sendable {
    case newest
    case before(UInt64)
    case after(UInt64)
    case around(UInt64)
}

package struct ListedChannel: Hashable, Sendable {
    package let name: String
    package let id: ChannelID

    package init(name: String, id: ChannelID) {
        self.name = name
        self.id = id
    }
}

package enum QueryAnswer: Hashable, Sendable {
    case refused(Refusal)
    /// The result of every new query. The other cases remain for the tags that released nodes know.
    case value(AnswerValue)
    case nameOwner(NameOwner?)
    case listedChannels([ListedChannel])
    case user(UserRecord)
    case session(SessionRecord)
    case memberships([ChannelID])
    case channel(ChannelState)
    case channels([ChannelState])
    case members([MemberRecord])
    /// Messages and events, oldest first, and the channel's head at that moment.
    case events([DurableEvent], head: UInt64)
    /// Sorted by user name, after `after`; the prefix is of the user name or of a word of the display name.
    case accounts([AccountRecord])
    case invites([InviteRecord])
    case inviteMails([InviteMail])
    case backupLease(BackupLease?)
    case certificates([ManagedCertificate])
    case challengeResponse(String)
    case addressClaim(AddressClaim?)
    indirect case accountImports([AccountImportOutcome])
    indirect case importProgress(ImportProgress)
    indirect case mailAccount(MailAccount)
    case workspace(WorkspaceSettings)
    case emoji([EmojiRecord])
    case userGroups([UserGroupSummary])
    indirect case scimToken(SCIMToken?)
    case scimPage(SCIMPage)
    indirect case sidebarLayout(SidebarLayout)
    case flags([FlagRecord])
    /// `before` goes on, nil at the end.
    case audit([AuditEntry], before: UInt64?)
    /// Without the password hash.
    case profile(UserRecord, ProfileExtra)
    case settings(UserSettings)
    case sessions([SessionView])
    indirect case secondFactors(SecondFactors)
    case identities([AccountIdentities])
    case providerSessions([ProviderSession])
    case notifications([NotificationView], unread: UInt32)
    case drafts([Draft])
    case scheduled([ScheduledMessage])
    case reminders([Reminder])
    case devices([PushDevice])
    case saved([SavedMessage])
    indirect case surface(Surface?)
    /// Ids of the channels the user is in, and its settings, at one moment.
    case sidebar([ChannelID], UserSettings)
    case channelViews([ChannelView])
    /// Messages as they are now, oldest first.
    case views([MessageView], head: UInt64)
    /// The texts that a message had, oldest first.
    case edits([MessageEdit])
    /// All of them, with all users.
    case reactions([ReactionGroup])
    /// The root and its replies after `after`, oldest first.
    case thread(MessageView, [MessageView], ThreadState)
    /// `isComplete` is false when the index has not caught up.
    case hits([SearchHit], isComplete: Bool)
    case users([UserID])
    /// Of a request whose key is complete.
    case keyedAnswer(StoredAnswer?)
    case messageIDs([MessageID])
    /// Newest activity first; `unread` counts threads of all pages.
    case followedThreads([FollowedThread], unread: UInt32)
    /// The channels, and the followed threads in them that have unread replies.
    case ownChannels([ChannelView], unreadThreads: [MessageID])
    case hooks([HookRecord])
    case outgoingHooks([OutgoingHook])
    case deliveries([HookDelivery])
    case bots([BotRecord])
    indirect case botApp(BotApp?)
    case files([FileRecord])
    indirect case filePieces(FileRecord, [FilePiece])
    case keptFiles([KeptFile])
    case fileBytes(UInt64)
    /// As `ownChannels`, each with its `side`.
    case sidebarChannels([ChannelView], unreadThreads: [MessageID])
}

extension HistoryPosition: Wire {
    private enum Kind: UInt16, ByteCoded {
        case newest = 1
        case before = 2
        case after = 3
        case around = 4
        static var wireName: StaticStringName { "HistoryPosition" }
    }

    package func encode(into writer: inout ByteWriter) {
        switch self {
        case .newest: writer.write(Kind.newest)
        case .before(let seq):
            writer.write(Kind.before)
            writer.writeVariable(seq)
        case .after(let seq):
            writer.write(Kind.after)
            writer.writeVariable(seq)
        case .around(let seq):
            writer.write(Kind.around)
            writer.writeVariable(seq)
        }
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        switch try reader.read(Kind.self) {
        case .newest: self = .newest
        case .before: self = .before(try reader.readVariable())
        case .after: self = .after(try reader.readVariable())
        case .around: self = .around(try reader.readVariable())
        }
    }
}
