import ChatModel
import ClusterModel

// A person's own settings, and its sidebar.

extension ShardMachine {
    /// Replaces all of them.
    mutating func updateSettings(_ user: UserID, _ userSettings: UserSettings, _ effects: inout ApplyEffects)
        throws(Refusal) -> UserSettings
    {
        guard let index = self.users.index(forKey: user) else { throw .notFound }
        try self.checkNotErased(user)
        if let old = self.users.values[index].extras.settings, userSettings.hasBytes(of: old) {
            return userSettings
        }
        guard self.rules < .fourth || !self.isCongested else { throw .congested }
        let watched = self.watchedSettings(of: user)
        let wantedMail = self.users.values[index].extras.settings?.wantsMail ?? true
        if userSettings.wantsPush, self.users.values[index].extras.settings?.wantsPush == false {
            self.skipWaitingPushes(of: user, &effects)
        }
        self.users.values[index].extras.settings = userSettings
        self.record(.put(kind: .userSettings, key: RecordKey.of(user), value: userSettings.encoded), &effects)
        if userSettings.wantsMail != wantedMail { self.mailSwitchChanged(of: user, &effects) }
        self.announceDeliveries(for: user, &effects)
        effects.notices.append((user, .settingsUpdated))
        self.sendWatches(of: user, changedFrom: watched, &effects)
        return userSettings
    }

    func settings(of user: UserID) throws(Refusal) -> UserSettings {
        guard let extras = self.users[user]?.extras else { throw .notFound }
        return extras.settings ?? .initial
    }

    func settingsAnswer(_ user: UserID) throws(Refusal) -> QueryOutcome<UserSettings> {
        .answer(try self.settings(of: user))
    }

    func sidebarAnswer(_ user: UserID) throws(Refusal) -> QueryOutcome<GetSidebar.Answer> {
        guard let entry = self.users[user] else { throw .notFound }
        let channels = entry.memberships.filter(\.isMember).map(\.channel)
        return .answer((channels, entry.extras.settings ?? .initial))
    }
}

extension UserSettings {
    func override(of channel: ChannelID) -> ChannelOverride? {
        let (place, isPresent) = self.overrides.place(of: channel, by: \.channel)
        return isPresent ? self.overrides[place] : nil
    }

    /// What of a channel's messages leads to a notification: the channel's own level, else nothing of a muted one.
    func level(in channel: ChannelID) -> NotifyLevel {
        guard let override = self.override(of: channel) else { return self.level }
        return override.level ?? (override.muted ? .none : self.level)
    }
}
