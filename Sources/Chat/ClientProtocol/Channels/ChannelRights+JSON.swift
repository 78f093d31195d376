import ChatModel
import JSON

extension FieldReader {
    /// `post_right`, `reply_right`, `add_right` and `poster_ids`.
    package mutating func channelRights() -> ChannelRightsPatch {
        ChannelRightsPatch(
            post: self.channelRight("post_right"), reply: self.channelRight("reply_right"),
            add: self.channelRight("add_right"), posters: self.posters("poster_ids"))
    }

    private mutating func channelRight(_ field: String) -> ChannelRights.Right? {
        guard let name = self.optionalString(field) else { return nil }
        let right = ChannelRights.Right(name: name)
        if right == nil { self.refuse(field, .notAllowedValue("must be 'everyone' or 'owners'")) }
        return right
    }

    private mutating func posters(_ field: String) -> [UserID]? {
        guard let texts = self.optionalStrings(field) else { return nil }
        let users = texts.compactMap { UserID($0) }
        guard users.count == texts.count, users.count <= ChannelRights.postersMax else {
            self.refuse(field, .invalidList(max: ChannelRights.postersMax, "user ids"))
            return nil
        }
        return Set(users).sorted()
    }
}

extension JSONWriter {
    mutating func rightsFields(_ rights: ChannelRights) {
        self.field("post_right", rights.post.name)
        self.field("reply_right", rights.reply.name)
        self.field("add_right", rights.add.name)
        self.users("poster_ids", rights.posters)
    }
}
