import ChatModel
import ClusterModel

/// Something that the redaction or erasure of a person should have removed.
package enum Remnant: Hashable, Sendable {
    case message(MessageID)
    /// A display name, an address, a picture or a status.
    case profile
    /// A draft, a scheduled message, a reminder or a saved message.
    case waiting
    /// Only an erasure removes this and the next two.
    case reaction(MessageID)
    case membership(ChannelID)
    case settings

    /// What is left of a person who was redacted or erased and has not been reactivated since. It is empty once all
    /// effects are delivered and no timer is due.
    ///
    /// It reads all history, so machines with pages on disk need `PageFaults.collect`.
    ///
    /// - Parameter machines: one of each shard and of the directory.
    package static func all(of user: UserID, in machines: [ShardMachine]) -> [Remnant] {
        let erased: ErasedMessages? = machines.compactMap { $0.directory.erasedAccounts[user] }.first
        var found: [Remnant] = []
        for machine in machines {
            found += machine.users[user]?.remnants(isErased: erased != nil) ?? []
            for channel in machine.channels.keys.sorted() {
                found += machine.channels[channel]?.remnants(of: user, erased: erased) ?? []
            }
        }
        return found
    }
}

extension UserEntry {
    fileprivate func remnants(isErased: Bool) -> [Remnant] {
        let extras: UserExtras = self.extras
        let hasName: Bool = !self.record.displayName.isEmpty || self.record.email != nil
        let hasProfile: Bool = extras.profile.avatar != nil || !extras.profile.statusText.isEmpty
        let counts: [Int] = [extras.drafts.count, extras.scheduled.count, extras.reminders.count, extras.saved.count]
        var found: [Remnant] = []
        if hasName || hasProfile { found.append(.profile) }
        if counts.contains(where: { $0 > 0 }) { found.append(.waiting) }
        if isErased, extras.settings != nil { found.append(.settings) }
        return found
    }
}

extension ChannelEntry {
    /// - Parameter erased: nil for a redaction.
    fileprivate func remnants(of user: UserID, erased: ErasedMessages?) -> [Remnant] {
        var found: [Remnant] = []
        if erased != nil, !self.isDirectOrGroup, self.member(user) != nil { found.append(.membership(self.record.id)) }
        guard erased != .keep else { return found }
        for seq in stride(from: self.index.floor + 1, through: self.index.head, by: 1) {
            guard let mark = self.index[seq], mark.author != nil, !mark.isDeleted else { continue }
            let message: MessageID = MessageID(channel: self.record.id, seq: seq)
            if mark.author == user { found.append(.message(message)) }
            let reactors: [UserID] = self.content.reactions(to: seq).groups.flatMap { $0.entries.map(\.user) }
            if erased != nil, reactors.contains(user) { found.append(.reaction(message)) }
        }
        return found
    }
}
