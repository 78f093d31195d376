import ChatModel
import ClusterModel
import HashTreeCollections

// New members join the workspace's default channels. The joins are effects of the command that opens the account, so they
// happen exactly once, even if the node that handled the sign-up fails.

extension ShardMachine {
    /// Guests see only the channels that someone adds them to, and a bot's owner chooses the bot's channels.
    mutating func sendToDefaultChannels(_ user: UserID, as role: Role, _ effects: inout ApplyEffects) {
        guard role > .guest, self.directory.bots[user] == nil else { return }
        for channel in self.workspace.defaultChannels {
            self.send(.joinDefaultChannel(channel, user), to: .channel(channel), &effects)
        }
    }

    /// The channel may have become private or been archived since it was chosen.
    mutating func joinDefaultChannel(_ channel: ChannelID, _ user: UserID, _ effects: inout ApplyEffects)
        throws(Refusal)
    {
        guard let record = self.channels[channel]?.record, record.type == .public else { throw .notFound }
        guard record.archivedAt == nil else { throw .channelArchived }
        guard self.channels[channel]?.isFull == false else { throw .quota }
        self.admit(user, .member, to: channel, by: self.actor(.defaultChannel, for: user), key: nil, &effects)
    }
}
