import ClusterModel

// The binary form of what a shard answers to queries.

extension QueryAnswer: Wire {
    private enum Kind: UInt16, ByteCoded {
        case refused = 1
        case value = 39
        case nameOwner = 2
        case listedChannels = 3
        case user = 4
        case session = 5
        case memberships = 6
        case channel = 7
        case channels = 8
        case members = 9
        case events = 10
        case accounts = 11
        case invites = 12
        case mailAccount = 182
        case addressClaim = 183
        case inviteMails = 184
        case accountImports = 122
        case importProgress = 123
        case backupLease = 214
        case certificates = 230
        case challengeResponse = 231
        case workspace = 13
        case workspaceWithOptions = 130
        case emoji = 14
        case userGroups = 148
        case scimToken = 249
        case scimPage = 250
        case sidebarLayout = 149
        case flags = 15
        case audit = 16
        case profile = 17
        case settings = 18
        case sessions = 19
        case secondFactors = 192
        case identities = 240
        case providerSessions = 241
        case notifications = 20
        case drafts = 21
        case scheduled = 22
        case reminders = 23
        case devices = 172
        case saved = 160
        case surface = 162
        case sidebar = 24
        case channelViews = 25
        case views = 26
        case edits = 27
        case reactions = 28
        case thread = 29
        case hits = 30
        case users = 31
        case keyedAnswer = 32
        case messageIDs = 33
        case followedThreads = 34
        case ownChannels = 35
        case hooks = 36
        case outgoingHooks = 37
        case deliveries = 38
        case bots = 45
        case botApp = 106
        case files = 46
        case filePieces = 47
        case keptFiles = 48
        case fileBytes = 49
        case sidebarChannels = 115
        static var wireName: StaticStringName { "QueryAnswer" }
    }

    package func encode(into writer: inout ByteWriter) {
        switch self {
        case .refused(let refusal):
            writer.write(Kind.refused)
            writer.write(refusal)
        case .value(let value):
            writer.write(Kind.value)
            writer.write(value)
        case .nameOwner(let owner):
            writer.write(Kind.nameOwner)
            writer.write(owner)
        case .listedChannels(let listedChannels):
            writer.write(Kind.listedChannels)
            writer.write(listedChannels)
        case .user(let user):
            writer.write(Kind.user)
            writer.write(user)
        case .session(let session):
            writer.write(Kind.session)
            writer.write(session)
        case .memberships(let channels):
            writer.write(Kind.memberships)
            writer.write(channels)
        case .channel(let channelState):
            writer.write(Kind.channel)
            writer.write(channelState)
        case .channels(let channelStates):
            writer.write(Kind.channels)
            writer.write(channelStates)
        case .members(let memberRecords):
            writer.write(Kind.members)
            writer.write(memberRecords)
        case .events(let durableEvents, let head):
            writer.write(Kind.events)
            writer.write(durableEvents)
            writer.writeVariable(head)
        case .accounts(let accountRecords):
            writer.write(Kind.accounts)
            writer.write(accountRecords)
        case .mailAccount(let account):
            writer.write(Kind.mailAccount)
            writer.write(account)
        case .accountImports(let outcomes):
            writer.write(Kind.accountImports)
            writer.write(outcomes)
        case .importProgress(let progress):
            writer.write(Kind.importProgress)
            writer.write(progress)
        case .addressClaim(let claim):
            writer.write(Kind.addressClaim)
            writer.write(claim)
        case .certificates(let certificates):
            writer.write(Kind.certificates)
            writer.write(certificates)
        case .challengeResponse(let response):
            writer.write(Kind.challengeResponse)
            writer.write(response)
        case .backupLease(let lease):
            writer.write(Kind.backupLease)
            writer.write(lease)
        case .inviteMails(let mails):
            writer.write(Kind.inviteMails)
            writer.write(mails)
        case .invites(let inviteRecords):
            writer.write(Kind.invites)
            writer.write(inviteRecords)
        case .workspace(let workspace):
            let options = workspace.changedOptions
            writer.write(options.isEmpty ? Kind.workspace : Kind.workspaceWithOptions)
            writer.write(workspace)
            if !options.isEmpty { writer.write(options) }
        case .emoji(let emojiRecords):
            writer.write(Kind.emoji)
            writer.write(emojiRecords)
        case .scimToken(let token):
            writer.write(Kind.scimToken)
            writer.write(token)
        case .scimPage(let page):
            writer.write(Kind.scimPage)
            writer.write(page)
        case .userGroups(let groups):
            writer.write(Kind.userGroups)
            writer.write(groups)
        case .sidebarLayout(let layout):
            writer.write(Kind.sidebarLayout)
            writer.write(layout)
        case .flags(let flagRecords):
            writer.write(Kind.flags)
            writer.write(flagRecords)
        case .audit(let auditEntrys, let before):
            writer.write(Kind.audit)
            writer.write(auditEntrys)
            writer.write(number: before)
        case .profile(let user, let profileExtra):
            writer.write(Kind.profile)
            writer.write(user)
            writer.write(profileExtra)
        case .settings(let user):
            writer.write(Kind.settings)
            writer.write(user)
        case .identities(let accounts):
            writer.write(Kind.identities)
            writer.write(accounts)
        case .providerSessions(let sessions):
            writer.write(Kind.providerSessions)
            writer.write(sessions)
        case .secondFactors(let factors):
            writer.write(Kind.secondFactors)
            writer.write(factors)
        case .sessions(let sessionViews):
            writer.write(Kind.sessions)
            writer.write(sessionViews)
        case .notifications(let notificationViews, let unread):
            writer.write(Kind.notifications)
            writer.write(notificationViews)
            writer.write(unread)
        case .drafts(let drafts):
            writer.write(Kind.drafts)
            writer.write(drafts)
        case .scheduled(let scheduledMessages):
            writer.write(Kind.scheduled)
            writer.write(scheduledMessages)
        case .surface(let surface):
            writer.write(Kind.surface)
            writer.write(surface)
        case .saved(let messages):
            writer.write(Kind.saved)
            writer.write(messages)
        case .reminders(let reminders):
            writer.write(Kind.reminders)
            writer.write(reminders)
        case .devices(let devices):
            writer.write(Kind.devices)
            writer.write(devices)
        case .sidebar(let channels, let user):
            writer.write(Kind.sidebar)
            writer.write(channels)
            writer.write(user)
        case .channelViews(let channelViews):
            writer.write(Kind.channelViews)
            writer.write(channelViews)
        case .views(let messageViews, let head):
            writer.write(Kind.views)
            writer.write(messageViews)
            writer.writeVariable(head)
        case .edits(let messageEdits):
            writer.write(Kind.edits)
            writer.write(messageEdits)
        case .reactions(let reactionGroups):
            writer.write(Kind.reactions)
            writer.write(reactionGroups)
        case .thread(let messageView, let messageViews, let threadState):
            writer.write(Kind.thread)
            writer.write(messageView)
            writer.write(messageViews)
            writer.write(threadState)
        case .hits(let searchHits, let isComplete):
            writer.write(Kind.hits)
            writer.write(searchHits)
            writer.write(isComplete)
        case .users(let users):
            writer.write(Kind.users)
            writer.write(users)
        case .keyedAnswer(let storedAnswer):
            writer.write(Kind.keyedAnswer)
            writer.write(storedAnswer)
        case .messageIDs(let messages):
            writer.write(Kind.messageIDs)
            writer.write(messages)
        case .followedThreads(let threads, let unread):
            writer.write(Kind.followedThreads)
            writer.write(threads)
            writer.write(unread)
        case .ownChannels(let channelViews, let unreadThreads):
            writer.write(Kind.ownChannels)
            writer.write(channelViews)
            writer.write(unreadThreads)
        case .hooks(let hooks):
            writer.write(Kind.hooks)
            writer.write(hooks)
        case .outgoingHooks(let hooks):
            writer.write(Kind.outgoingHooks)
            writer.write(hooks)
        case .deliveries(let deliveries):
            writer.write(Kind.deliveries)
            writer.write(deliveries)
        case .botApp(let app):
            writer.write(Kind.botApp)
            writer.write(app)
        case .bots(let bots):
            writer.write(Kind.bots)
            writer.write(bots)
        case .files(let files):
            writer.write(Kind.files)
            writer.write(files)
        case .filePieces(let file, let pieces):
            writer.write(Kind.filePieces)
            writer.write(file)
            writer.write(pieces)
        case .keptFiles(let files):
            writer.write(Kind.keptFiles)
            writer.write(files)
        case .fileBytes(let bytes):
            writer.write(Kind.fileBytes)
            writer.writeVariable(bytes)
        case .sidebarChannels(let views, let unreadThreads):
            writer.write(Kind.sidebarChannels)
            writer.write(views)
            writer.write(views.map { $0.side ?? ChannelSide(lastMessageAt: nil, people: []) })
            writer.write(unreadThreads)
        }
    }

    package init(from reader: inout ByteReader) throws(WireError) {
        switch try reader.read(Kind.self) {
        case .refused: self = .refused(try reader.read())
        case .value: self = .value(try reader.read())
        case .nameOwner: self = .nameOwner(try reader.readOptional())
        case .listedChannels: self = .listedChannels(try reader.readArray(bytesEach: 17))
        case .user: self = .user(try reader.read())
        case .session: self = .session(try reader.read())
        case .memberships: self = .memberships(try reader.readArray(bytesEach: 16))
        case .channel: self = .channel(try reader.read())
        case .channels: self = .channels(try reader.readArray(bytesEach: 47))
        case .members: self = .members(try reader.readArray(bytesEach: 27))
        case .events: self = .events(try reader.readArray(bytesEach: 44), head: try reader.readVariable())
        case .accounts: self = .accounts(try reader.readArray(bytesEach: 22))
        case .mailAccount: self = .mailAccount(try reader.read())
        case .accountImports: self = .accountImports(try reader.readArray(bytesEach: 4))
        case .importProgress: self = .importProgress(try reader.read())
        case .addressClaim: self = .addressClaim(try reader.readOptional())
        case .backupLease: self = .backupLease(try reader.readOptional())
        case .certificates: self = .certificates(try reader.readArray(max: ManagedCertificate.countMax))
        case .challengeResponse: self = .challengeResponse(try reader.read(max: ManagedCertificate.textBytesMax))
        case .inviteMails: self = .inviteMails(try reader.readArray(bytesEach: 16))
        case .invites: self = .invites(try reader.readArray(bytesEach: 57))
        case .workspace: self = .workspace(try reader.read())
        case .workspaceWithOptions: self = .workspace(try reader.readWorkspaceWithOptions())
        case .emoji: self = .emoji(try reader.readArray(bytesEach: 26))
        case .scimToken: self = .scimToken(try reader.readOptional())
        case .scimPage: self = .scimPage(try reader.read())
        case .userGroups: self = .userGroups(try reader.readArray(bytesEach: 23))
        case .sidebarLayout: self = .sidebarLayout(try reader.read())
        case .flags: self = .flags(try reader.readArray(bytesEach: 76))
        case .audit: self = .audit(try reader.readArray(bytesEach: 77), before: try reader.readOptionalNumber())
        case .profile: self = .profile(try reader.read(), try reader.read())
        case .settings: self = .settings(try reader.read())
        case .identities: self = .identities(try reader.readArray(bytesEach: 17))
        case .providerSessions: self = .providerSessions(try reader.readArray(bytesEach: 17))
        case .secondFactors: self = .secondFactors(try reader.read())
        case .sessions: self = .sessions(try reader.readArray(bytesEach: 2))
        case .notifications: self = .notifications(try reader.readArray(bytesEach: 15), unread: try reader.read())
        case .drafts: self = .drafts(try reader.readArray(bytesEach: 26))
        case .scheduled: self = .scheduled(try reader.readArray(bytesEach: 49))
        case .devices: self = .devices(try reader.readArray(bytesEach: 47))
        case .reminders: self = .reminders(try reader.readArray(bytesEach: 26))
        case .surface: self = .surface(try reader.readOptional())
        case .saved: self = .saved(try reader.readArray(bytesEach: 25))
        case .sidebar: self = .sidebar(try reader.readArray(bytesEach: 16), try reader.read())
        case .channelViews: self = .channelViews(try reader.readArray(bytesEach: 52))
        case .views: self = .views(try reader.readArray(bytesEach: 55), head: try reader.readVariable())
        case .edits: self = .edits(try reader.readArray(bytesEach: 26))
        case .reactions: self = .reactions(try reader.readArray(bytesEach: 6))
        case .thread: self = .thread(try reader.read(), try reader.readArray(bytesEach: 55), try reader.read())
        case .hits: self = .hits(try reader.readArray(bytesEach: 64), isComplete: try reader.read())
        case .users: self = .users(try reader.readArray(bytesEach: 16))
        case .keyedAnswer: self = .keyedAnswer(try reader.readOptional())
        case .messageIDs: self = .messageIDs(try reader.readArray(bytesEach: 17))
        case .followedThreads:
            self = .followedThreads(try reader.readArray(bytesEach: 31), unread: try reader.read())
        case .ownChannels:
            self = .ownChannels(
                try reader.readArray(bytesEach: 52), unreadThreads: try reader.readArray(bytesEach: 17))
        case .hooks: self = .hooks(try reader.readArray(bytesEach: 73))
        case .outgoingHooks: self = .outgoingHooks(try reader.readArray(bytesEach: 47))
        case .deliveries: self = .deliveries(try reader.readArray(bytesEach: 21))
        case .botApp: self = .botApp(try reader.readOptional())
        case .bots: self = .bots(try reader.readArray(bytesEach: 43))
        case .files: self = .files(try reader.readArray(bytesEach: 49))
        case .filePieces: self = .filePieces(try reader.read(), try reader.readArray(bytesEach: 4))
        case .keptFiles: self = .keptFiles(try reader.readArray(bytesEach: 17))
        case .fileBytes: self = .fileBytes(try reader.readVariable())
        case .sidebarChannels:
            var views: [ChannelView] = try reader.readArray(bytesEach: 52)
            let sides: [ChannelSide] = try reader.readArray(bytesEach: 2)
            guard sides.count == views.count else { throw .invalid("sides of channels") }
            for index in views.indices { views[index].side = sides[index] }
            self = .sidebarChannels(views, unreadThreads: try reader.readArray(bytesEach: 17))
        }
    }
}
