import ClusterModel

/// Who may write to a channel and add people to it. They only restrict: membership and roles still apply. Since data
/// version 5.
package struct ChannelRights: Hashable, Sendable {
    package enum Right: UInt16, Sendable, Hashable, NamedCase, ByteCoded {
        case everyone = 1
        /// Those who manage the channel.
        case owners = 2

        package static var wireName: StaticStringName { "ChannelRight" }
        package var name: String { self == .everyone ? "everyone" : "owners" }
    }

    package enum Action: Sendable {
        case post
        case reply
        case replyInChannel
        case pin
        /// Also change the bookmarks.
        case setTopic
        /// Add someone else.
        case add
        /// Remove someone else.
        case remove
        case assignRole
        /// Change the type, the retention, the rights or the webhooks.
        case configure
        /// Rename, archive or unarchive.
        case manage

        package init(isReply: Bool, isAlsoInChannel: Bool) {
            self = !isReply ? .post : isAlsoInChannel ? .replyInChannel : .reply
        }

        package init(posting content: MessageContent) {
            self.init(isReply: content.thread != nil, isAlsoInChannel: content.isAlsoInChannel)
        }
    }

    package static let postersMax = 100

    package var post = Right.everyone
    package var reply = Right.everyone
    package var add = Right.everyone
    /// The members who may post and reply without managing the channel. Sorted.
    package var posters: [UserID] = []

    package init() {}

    package var isDefault: Bool { self == ChannelRights() }

    /// Whether these restrictions leave the action to the actor. `ChannelAccess` has the whole rule.
    ///
    /// - Parameter member: the actor's role in the channel; nil if it is not a member.
    package func allows(
        _ action: Action, by actor: Principal, in type: ChannelType, as member: @autoclosure () -> ChannelRole?
    ) -> Bool {
        let isRestricted =
            switch action {
            case .post, .pin, .setTopic: self.post == .owners
            case .reply: self.reply == .owners
            case .replyInChannel: self.post == .owners || self.reply == .owners
            case .add: self.add == .owners
            case .remove, .assignRole, .configure, .manage: false
            }
        guard isRestricted else { return true }
        // An owner who has become a guest manages nothing.
        if actor.role > .guest, actor.role.manages(type, as: member()) { return true }
        return action != .add && self.posters.contains(actor.user)
    }

    package func applying(_ patch: ChannelRightsPatch) -> ChannelRights {
        var rights = self
        rights.post = patch.post ?? self.post
        rights.reply = patch.reply ?? self.reply
        rights.add = patch.add ?? self.add
        rights.posters = patch.posters ?? self.posters
        return rights
    }
}

/// A change of a channel's rights: what is nil stays.
package struct ChannelRightsPatch: Hashable, Sendable {
    package var post: ChannelRights.Right?
    package var reply: ChannelRights.Right?
    package var add: ChannelRights.Right?
    /// Sorted. Replaces the whole list.
    package var posters: [UserID]?

    package init(
        post: ChannelRights.Right? = nil, reply: ChannelRights.Right? = nil, add: ChannelRights.Right? = nil,
        posters: [UserID]? = nil
    ) {
        self.post = post
        self.reply = reply
        self.add = add
        self.posters = posters
    }

    package var isEmpty: Bool { self == ChannelRightsPatch() }
    /// The rights of a new channel.
    package var initial: ChannelRights { ChannelRights().applying(self) }

    package var isWellFormed: Bool {
        let posters = self.posters ?? []
        return posters.count <= ChannelRights.postersMax && zip(posters, posters.dropFirst()).allSatisfy { $0 < $1 }
    }
}

extension ChannelView {
    /// Whether the channel's rights leave this to the viewer.
    package func allows(_ action: ChannelRights.Action, by viewer: Principal) -> Bool {
        self.extra.rights.allows(action, by: viewer, in: self.channel.type, as: self.member?.role)
    }
}

extension ChannelRights: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.post)
        writer.write(self.reply)
        writer.write(self.add)
        writer.write(self.posters)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.post = try reader.read()
        self.reply = try reader.read()
        self.add = try reader.read()
        self.posters = try reader.readArray(bytesEach: 16)
    }
}

extension ChannelRightsPatch: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.post)
        writer.write(self.reply)
        writer.write(self.add)
        writer.write(self.posters != nil)
        if let posters = self.posters { writer.write(posters) }
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.post = try reader.readOptional()
        self.reply = try reader.readOptional()
        self.add = try reader.readOptional()
        self.posters = try reader.read(Bool.self) ? try reader.readArray(of: UserID.self, bytesEach: 16) : nil
    }
}
