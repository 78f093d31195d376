import ChatModel
import ClusterModel
import HashTreeCollections
import Placement

// What a bot loses in channels when its owner is demoted or replaced. The directory tells every shard, because the bot's
// own list of channels lacks the joins that are still in an outbox. Since data version 6.

extension ShardMachine {
    // MARK: In the directory

    mutating func announceDemotion(ofOwner owner: UserID, from old: Role, to new: Role, _ effects: inout ApplyEffects) {
        guard self.announcesSuspensions, old > max(new, .member) else { return }
        let owned: [BotRecord] = self.directory.bots.values.filter { $0.owner == owner && !self.hasEnded($0) }
        let bots: [UserID] = owned.map(\.id).sorted()
        guard !bots.isEmpty else { return }
        for shard in self.map.shards {
            self.send(.demoteBots(bots, owner: owner, from: old, to: new), to: .shard(shard), &effects)
        }
    }

    /// Call it before the bot's suspension is lifted, so that the old URLs never work again.
    mutating func announceTakeover(of bot: UserID, _ effects: inout ApplyEffects) {
        guard self.announcesSuspensions else { return }
        for shard in self.map.shards { self.send(.removeHooks(ofBot: bot), to: .shard(shard), &effects) }
    }

    // MARK: In every shard

    /// The bots stop being owners of the channels that `owner` managed only through the old role.
    mutating func demoteBots(
        _ bots: [UserID], of owner: UserID, from old: Role, to new: Role, _ effects: inout ApplyEffects
    ) {
        var lost: [ChannelID] = []
        for entry in self.channels.values where !bots.contains(entry.record.createdBy) {
            let (type, member): (ChannelType, ChannelRole?) = (entry.record.type, entry.member(owner)?.role)
            if old.manages(type, as: member), !new.manages(type, as: member) { lost.append(entry.record.id) }
        }
        for channel in lost.sorted() {
            for bot in bots where self.channels[channel]?.member(bot)?.role == .owner {
                // A refusal leaves the role, as it must for the last owner and in an archived channel.
                _ = try? self.setChannelRole(channel, bot, .member, Principal(bot, as: .member), key: nil, &effects)
            }
        }
    }

    mutating func removeHooks(ofBot bot: UserID, _ effects: inout ApplyEffects) {
        for channel in self.hooks.keys.sorted() {
            let all: [HookRecord] = self.hooks[channel] ?? []
            let kept: [HookRecord] = all.filter { $0.createdBy != bot }
            self.hooks[channel] = kept.isEmpty ? nil : kept
            for hook in all where hook.createdBy == bot {
                self.record(.delete(kind: .hook, key: RecordKey.of(channel, hook.id)), &effects)
            }
        }
    }
}
