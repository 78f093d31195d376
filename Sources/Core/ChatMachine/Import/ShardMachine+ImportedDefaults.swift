import ChatModel
import ClusterModel
import Placement

// Imported members join the default channels once, when their account is opened. The joins pass through the user's shard,
// which would drop a membership that arrived before the user.

extension ShardMachine {
    /// In the directory, after the effect that creates the user.
    mutating func sendToDefaultChannels(_ account: ImportedAccount, _ effects: inout ApplyEffects) {
        let channels = self.workspace.defaultChannels
        guard self.rules >= .fifth, account.isActive, account.role > .guest, !channels.isEmpty else { return }
        self.send(.passOnImportedJoins(account.id, channels), to: .user(account.id), &effects)
    }

    mutating func passOnImportedJoins(of user: UserID, to channels: [ChannelID], _ effects: inout ApplyEffects) {
        for channel in channels { self.send(.joinAsImported(channel, user), to: .channel(channel), &effects) }
    }

    /// Apps and webhooks do not hear of it. In an imported channel it is the import's own event, so a later export can still
    /// add messages.
    mutating func joinAsImported(_ channel: ChannelID, _ user: UserID, _ effects: inout ApplyEffects) throws(Refusal) {
        guard let index = self.channels.index(forKey: channel), self.channels.values[index].record.type == .public
        else {
            throw .notFound
        }
        let imported = self.channels.values[index].imported
        guard self.channels.values[index].record.archivedAt == nil || imported?.isLocked == true else {
            throw .channelArchived
        }
        try self.checkRoom(for: 1, in: index)
        guard imported == nil else {
            return self.importing(in: index, &effects) { machine, _, effects in
                machine.admit(user, .member, to: channel, by: EventCause.defaultChannel.actor, key: nil, &effects)
            }
        }
        let hooked = self.hookedChannels
        self.hookedChannels = .importing
        self.admit(user, .member, to: channel, by: EventCause.defaultChannel.actor, key: nil, &effects)
        self.hookedChannels = hooked
    }
}
