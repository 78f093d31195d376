import ChatModel
import ClusterModel
import JSON

// The JSON forms of people: the shapes that api consumers rely on, written field by field, so that no field appears
// because a record got one. A password hash has no way into any of them.

/// Who looks at a user.
package enum UserView: Sendable, Hashable {
    /// The user itself or an admin: with the mail address. Never an OAuth client.
    case full
    case others

    package init(of user: UserID, by viewer: Principal) {
        self = user == viewer.user && !viewer.session.isOfGrant || viewer.role == .admin ? .full : .others
    }
}

extension JSONWriter {
    /// - Parameters:
    ///   - profile: nil where nobody has asked for it: the user then has no status.
    ///   - bot: nil for people.
    ///   - hasSecondFactor: shown in the full view only; nil where the caller does not know.
    ///   - hasNamesake: nil where the caller does not know, or the viewer may not.
    package mutating func user(
        _ user: UserRecord, _ profile: ProfileExtra? = nil, bot: BotRecord? = nil,
        hasSecondFactor: Bool? = nil, hasNamesake: Bool? = nil, view: UserView
    ) {
        self.beginObject()
        self.field("id", user.id)
        self.field("username", user.username)
        self.field("display_name", user.displayName)
        if let hasNamesake { self.field("has_namesake", hasNamesake) }
        if view == .full { self.field("email", user.email) }
        if view == .full, let profile { self.field("email_verified", profile.isEmailVerified) }
        if view == .full, let hasSecondFactor { self.field("second_factor", hasSecondFactor) }
        self.field("avatar_url", profile?.avatar.map { "/media/\($0)" })
        self.field("role", user.role.name)
        self.field("title", profile?.title ?? "")
        self.field("time_zone", profile?.timeZone)
        self.field("status_text", profile?.statusText ?? "")
        self.field("status_until", profile?.statusUntil)
        self.field("created_at", user.createdAt)
        self.field("deactivated_at", user.deactivatedAt)
        if let bot {
            self.field("is_bot", true)
            self.field("owner_id", bot.owner)
        }
        self.endObject()
    }
}
