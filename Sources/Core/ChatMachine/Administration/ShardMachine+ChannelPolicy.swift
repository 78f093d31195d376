import ChatModel
import ClusterModel

// What the workspace's `ChannelPolicy` means in a channel's shard. Its defaults restrict nothing, and only data version 5
// can change them.

extension ShardMachine {
    mutating func setChannelPolicy(_ policy: ChannelPolicy, _ effects: inout ApplyEffects) {
        self.adopt(self.workspaceCopy, policy)
        self.record(.put(kind: .channelPolicy, key: [], value: policy.encoded), &effects)
    }

    /// Takes the workspace's settings. Only a change of retention visits the channels, to move their timers.
    mutating func adopt(_ copy: WorkspaceCopy?, _ policy: ChannelPolicy) {
        let isSame: Bool = self.hasRetention(of: copy, policy)
        let before = isSame ? [] : self.channels.indices.map { (self.channels.keys[$0], self.retentionDue(in: $0)) }
        self.workspaceCopy = copy
        self.channelPolicy = policy
        for (channel, due) in before {
            if let index = self.channels.index(forKey: channel) { self.moveRetention(in: index, from: due) }
        }
    }

    /// How long the channel really keeps messages; nil means forever.
    func retentionDays(in index: ChannelPlace) -> UInt32? {
        let days = self.channels.values[index].extra.retentionDays ?? self.workspaceCopy?.retentionDays
        return self.channelPolicy.bounded(retentionDays: days)
    }

    /// For someone who manages the channel.
    func checkPolicy(of patch: ChannelPatch, in index: ChannelPlace, by actor: Principal) throws(Refusal) {
        if let type = patch.type, type != self.channels.values[index].record.type {
            guard self.channelPolicy.allows(actor.role, toCreate: type) else { throw .forbidden }
        }
        guard case .set(let days) = patch.retentionDays else { return }
        guard self.channelPolicy.retentionDays.contains(days) else { throw .invalid }
    }

    /// - Parameter old: the channel's own period before the command.
    mutating func auditRetention(
        in index: ChannelPlace, from old: UInt32?, by actor: UserID, _ effects: inout ApplyEffects
    ) {
        let new = self.channels.values[index].extra.retentionDays
        guard self.rules >= .fifth, new != old else { return }
        func detail(_ name: String, _ days: UInt32?) -> AuditDetail {
            AuditDetail(name: name, value: days.map { "\($0)" } ?? "none")
        }
        let note = AuditNote(
            actor: actor, action: "channel.retention", target: self.channels.values[index].record.id.description,
            details: [detail("from", old), detail("to", new)], at: self.clock)
        self.send(.audit(note), to: .directory, &effects)
        let before = self.channelPolicy.bounded(retentionDays: old ?? self.workspaceCopy?.retentionDays)
        guard self.rules >= .seventh, self.retentionDays(in: index) ?? .max < before ?? .max else { return }
        self.send(.retentionShortened(by: actor, administrator: nil), to: .directory, &effects)
    }

    /// In the directory. The administrators can bring the history back only while a restore point has it.
    mutating func notifyOfShorterRetention(by actor: UserID, _ effects: inout ApplyEffects) {
        for user in self.directory.moderators.sorted() where user != actor && self.account(user)?.role == .admin {
            self.send(.retentionShortened(by: actor, administrator: user), to: .user(user), &effects)
        }
    }

    /// In the directory. A lower minimum counts too, because it lets the channels' shorter periods apply again.
    mutating func reviewRetention(from old: WorkspaceSettings, by actor: UserID, _ effects: inout ApplyEffects) {
        func periods(_ settings: WorkspaceSettings) -> [UInt32] {
            [settings.retentionDays, 1, nil].map { settings.channelPolicy.bounded(retentionDays: $0) ?? .max }
        }
        guard self.rules >= .seventh, zip(periods(self.workspace), periods(old)).contains(where: <) else { return }
        self.notifyOfShorterRetention(by: actor, &effects)
    }

    /// It binds authors of every role, on every route. It binds bots for any message, because the author may hold the
    /// bot's token.
    func checkDeleteWindow(of message: FoundMessage, for actor: Principal) throws(Refusal) {
        if message.author == actor.user || actor.isBot { try self.checkDeleteWindow(of: message) }
    }

    func checkDeleteWindow(of message: FoundMessage) throws(Refusal) {
        guard let seconds = self.channelPolicy.deleteWindowSeconds else { return }
        let end = message.mark.at.advanced(byMilliseconds: Int64(seconds) * 1000)
        guard self.clock < end else { throw .deleteWindowOver }
    }
}
