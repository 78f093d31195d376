import ChatModel
import ClusterModel

// An app's messages in a direct or group conversation. The bot writes there for a member, and reads nothing.

extension ShardMachine {
    mutating func postForMember(_ post: PostForMember, _ effects: inout ApplyEffects) throws(Refusal) -> DurableEvent {
        let index = try self.conversation(post.channel, of: post.member)
        let key = try self.recall(post.key, as: .postForMember, in: post.channel)
        if let earlier = key.earlier {
            return DurableEvent(
                channel: post.channel, seq: earlier.seq, at: earlier.at, actor: post.actor.user,
                body: .messageCreated(post.content))
        }
        if let refusal = self.refusal(ofWritingTo: index, by: Principal(post.member, as: .member)) { throw refusal }
        guard !self.isCongested else { throw .congested }
        var content = post.content
        if let root = content.thread, !self.mayBeAnswered(root.seq, in: index) { throw .invalid }
        content.broadcast = nil
        return self.postAddressed(content, in: index, post.actor, key.stored, &effects)
    }

    mutating func changeForMember(_ change: ChangeForMember, _ effects: inout ApplyEffects) throws(Refusal)
        -> MessageView
    {
        let index = try self.conversation(change.channel, of: change.member)
        let member = Principal(change.member, as: .member)
        if let edit = change.edit {
            return try self.editMessage(
                edit.message, edit.text, edit.mentions, nil, edit.snapshot, edit.actor, edit.key, setsBlocks: true,
                host: member, &effects)
        }
        guard let found = self.find(change.message) else { throw .notFound }
        guard found.author == change.bot else { throw .forbidden }
        guard !found.mark.isDeleted else { return self.tombstone(found) }
        if let refusal = self.refusal(ofWritingTo: index, by: member) { throw refusal }
        try self.checkDeleteWindow(of: found)
        return self.erase(found, by: change.bot, nil, &effects)
    }

    /// Other channels can add the bot, so their members decide whether it writes there.
    private func conversation(_ channel: ChannelID, of member: UserID) throws(Refusal) -> ChannelPlace {
        guard let index = self.channels.index(forKey: channel), self.channels.values[index].isDirectOrGroup,
            self.channels.values[index].member(member) != nil, !self.isSuspended(member)
        else { throw .notFound }
        return index
    }
}
