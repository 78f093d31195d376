import ChatMachine
import ChatModel
import ClientProtocol

/// Explanations for the generic problems of each route: what was not found, who is allowed, which limit was reached.
///
/// A detail depends only on the route and the code, never on stored state. A private channel that exists and one that
/// does not therefore get the same response.
enum ProblemDetails {
    /// Returns the problem unchanged if it already has a detail, or if the route has none for its code.
    static func explain(_ problem: Problem, in operation: RouteOperation) -> Problem {
        guard problem.detail == nil else { return problem }
        var problem = problem
        let name = operation.doc.operation
        switch problem.code {
        case .notFound: problem.detail = Self.subject(of: operation).map(Problem.notFoundDetail)
        case .forbidden: problem.detail = Self.permissions[name]
        case .quota: problem.detail = Self.limits[name]
        case .unsupportedVersion:
            problem.detail = "An administrator must upgrade all nodes and run `roost ctl upgrade finalize` first."
        default: break
        }
        return problem
    }

    /// For a socket frame that does the same to a message as the route named `operation`.
    static func explain(_ problem: Problem, ofFrameLike operation: String?) -> Problem {
        guard problem.detail == nil, let operation else { return problem }
        var problem = problem
        switch problem.code {
        case .notFound: problem.detail = Problem.notFoundDetail(Self.subjects[operation] ?? "message")
        case .forbidden: problem.detail = Self.permissions[operation]
        case .quota: problem.detail = Self.limits[operation]
        default: break
        }
        return problem
    }

    // MARK: Not found

    /// What a route looks up: the collection before the first parameter of its path, unless `subjects` says otherwise.
    static func subject(of operation: RouteOperation) -> String? {
        if let subject = Self.subjects[operation.doc.operation] { return subject }
        let segments = operation.path.split(separator: "/")
        guard let parameter = segments.firstIndex(where: { $0.hasPrefix(":") }), parameter > 0 else { return nil }
        return Self.collections[String(segments[parameter - 1])]
    }

    private static let collections = [
        "devices": "device",
        "bots": "bot", "channels": "channel", "commands": "command invocation", "drafts": "channel",
        "emoji": "custom emoji", "files": "file", "flags": "report", "groups": "user group", "incoming": "webhook",
        "identities": "linked provider", "invites": "invite", "oidc": "provider", "saml": "provider",
        "media": "image", "messages": "message", "nodes": "node", "passkeys": "passkey", "outgoing": "webhook",
        "reminders": "reminder",
        "saved": "message", "scheduled": "scheduled message", "sessions": "session", "threads": "thread",
        "users": "user", "views": "view", "ephemeral": "ephemeral message",
    ]

    /// Routes that look up several things, or take their ids from the query or the body.
    static let subjects = [
        "addMember": "channel or user", "removeMember": "channel or member", "openDirect": "user",
        "postMessage": "channel or thread", "schedule": "channel or thread", "listMessages": "channel",
        "addReaction": "message or emoji", "removeReaction": "message or emoji", "setReminder": "message",
        "createGroup": "user group", "createFile": "channel", "importFile": "channel", "createHook": "channel",
        "listHooks": "channel",
        "createOutgoingHook": "channel",
        "listOutgoingHooks": "channel", "updateOutgoingHook": "webhook or channel",
        "getDelivery": "webhook or delivery", "redeliver": "webhook or delivery",
        "invokeCommand": "channel or command", "parseMarkdown": "channel",
        "removeTOTP": "authenticator app", "linkIdentity": "provider",
    ]

    // MARK: Forbidden

    static let permissions: [String: String] = {
        let managers = "Only the channel's owners and moderators can"
        let join = "You must be a member of the channel to"
        let hooks = "\(managers) manage its incoming webhooks. Direct conversations cannot have any."
        let pins = "\(join) pin or unpin messages, and guests cannot do so."
        return [
            "createChannel": "Guests cannot create channels.",
            "listChannels": "Guests cannot browse channels.",
            "openDirect": "Guests cannot start direct conversations.",
            "changeChannel":
                "Members other than guests can change the topic. \(managers) change anything else, "
                + "and direct conversations have only a topic.",
            "archiveChannel": "\(managers) archive it. Direct conversations cannot be archived.",
            "unarchiveChannel": "\(managers) unarchive it.",
            "joinChannel": "The members of a direct conversation cannot be changed.",
            "leaveChannel": "You cannot leave a direct conversation.",
            "addMember":
                "Members other than guests can add users. \(managers) change roles. "
                + "The members of a direct conversation cannot be changed.",
            "removeMember": "\(managers) remove other users. The members of a direct conversation cannot be changed.",
            "readChannel": "\(join) mark it as read.",
            "markChannelUnread": "\(join) mark it as unread.",
            "postMessage": "\(join) post in it.",
            "postReply": "\(join) post in it.",
            "schedule": "\(join) schedule a message in it.",
            "editMessage": "You can edit only your own messages, in channels that you belong to.",
            "deleteMessage": "Only the author and the channel's owners and moderators can delete a message.",
            "addReaction": "\(join) react to its messages.",
            "removeReaction": "\(join) remove a reaction.",
            "pinMessage": pins,
            "unpinMessage": pins,
            "followThread": "\(join) follow its threads.",
            "unfollowThread": "\(join) unfollow its threads.",
            "readThread": "\(join) mark its threads as read.",
            "findUsers": "Only administrators can list deactivated users.",
            "searchUsers": "Only administrators can list deactivated users.",
            "resumeFile": "Only the user who started an upload can resume it.",
            "completeFile": "Only the user who started an upload can complete it.",
            "deleteFile": "Only the uploader and moderators can delete a file.",
            "createBot": "Guests and bots cannot create bots.",
            "createApp": "Guests and bots cannot create apps.",
            "readAppManifest": "Guests and bots cannot create apps.",
            "createHook": hooks,
            "listHooks": hooks,
        ]
    }()

    // MARK: Limits

    static let limits: [String: String] = {
        let redeliveries =
            "A webhook can have at most \(HookQueue.repeatsMax) redeliveries pending per shard. Try again later."
        let pinChanges = "A message can be pinned or unpinned at most \(CountLimits.pinChangesPerMessage) times."
        return [
            "linkIdentity": "An account can have at most \(LinkedIdentity.countMax) identities.",
            "createInvite": "A workspace can have at most \(CountLimits.invites) valid invites. Revoke one first.",
            "putEmoji": "A workspace can have at most \(CountLimits.customEmoji) custom emoji. Delete one first.",
            "createGroup": "A workspace can have at most \(UserGroup.countMax) user groups. Delete one first.",
            "changeGroup": "A user group can have at most \(UserGroup.membersMax) members. Remove some first.",
            "changeSidebar":
                "You can have at most \(SidebarLayout.sectionsMax) sections, and at most \(SidebarLayout.entriesMax) "
                + "channels that are in a section or closed.",
            "beginPasskey": "You can have at most \(SecondFactors.passkeysMax) passkeys. Remove one first.",
            "addPasskey": "You can have at most \(SecondFactors.passkeysMax) passkeys. Remove one first.",
            "createBot": "You can have at most \(CountLimits.botsPerUser) bots. Delete one first.",
            "createApp": "You can have at most \(CountLimits.botsPerUser) bots. Delete one first.",
            "createBotApp": "A workspace can have at most \(BotApp.countMax) apps. Delete one first.",
            "updateBotApp": "All bots together can have at most \(BotCommand.allMax) commands. Remove some first.",
            "putBotCommands": "All bots together can have at most \(BotCommand.allMax) commands. Remove some first.",
            "putDraft": "You can have at most \(CountLimits.draftsPerUser) drafts. Send or delete one first.",
            "schedule": "You can have at most \(CountLimits.scheduledPerUser) scheduled messages. Cancel one first.",
            "setReminder": "You can have at most \(CountLimits.remindersPerUser) reminders. Cancel one first.",
            "saveMessage": "You can save at most \(CountLimits.savedPerUser) messages. Remove one first.",
            "registerDevice": "You can have at most \(CountLimits.devicesPerUser) push devices. Remove one first.",
            "editMessage":
                "A message can be edited at most \(CountLimits.editsPerMessage) times. Post a new message instead.",
            "pinMessage":
                "A channel can have at most \(CountLimits.pinsPerChannel) pinned messages. Unpin one first. "
                + pinChanges,
            "addReaction":
                "A message can have at most \(CountLimits.emojiPerMessage) different emoji and "
                + "\(CountLimits.reactionsPerMessage) reactions.",
            "followThread": "A thread can have at most \(CountLimits.followersPerThread) followers.",
            "createHook":
                "A channel can have at most \(CountLimits.incomingHooksPerChannel) incoming webhooks. "
                + "Delete one first.",
            "createOutgoingHook":
                "You can have at most \(CountLimits.outgoingHooksPerUser) outgoing webhooks, and a workspace "
                + "\(CountLimits.outgoingHooks). Delete one first.",
            "redeliver": redeliveries,
            "redeliverFailed": redeliveries,
        ]
    }()
}
