import ChatModel
import ClusterModel

// An invite's channels and days take effect in the command that opens the account, so they happen exactly once.

/// An invite's terms, as they were promised to a sign-up in progress.
struct InvitePromise: Sendable, Equatable {
    let terms: InviteTerms
    let inviter: UserID
}

extension InvitePromise: Wire {
    func encode(into writer: inout ByteWriter) {
        writer.write(self.terms)
        writer.write(self.inviter)
    }
    init(from reader: inout ByteReader) throws(WireError) {
        self.init(terms: try reader.read(), inviter: try reader.read())
    }
}

extension ShardMachine {
    func promise(of invite: InviteID) -> InvitePromise? {
        guard let terms = self.directory.inviteTerms[invite], let record = self.directory.invites[invite] else {
            return nil
        }
        return InvitePromise(terms: terms, inviter: record.createdBy)
    }

    mutating func fulfil(_ promise: InvitePromise, to user: UserID, _ effects: inout ApplyEffects) {
        if let days = promise.terms.accountDays { self.putAccountEnd(self.time(inDays: days), of: user, &effects) }
        guard let account = self.account(promise.inviter), account.deactivatedAt == nil else { return }
        let inviter = Principal(account.id, as: account.role)
        for channel in promise.terms.channels {
            self.send(.joinInvitedChannel(channel, user, by: inviter), to: .channel(channel), &effects)
        }
    }

    /// Nobody repeats an effect, so this is not refused while the shard is congested.
    mutating func joinInvitedChannel(
        _ channel: ChannelID, _ user: UserID, by inviter: Principal, _ effects: inout ApplyEffects
    ) throws(Refusal) {
        guard let index = self.visible(channel, to: inviter) else { throw .notFound }
        guard self.access(of: inviter, in: index).allows(.add) else { throw .forbidden }
        guard !self.channels.values[index].isFull else { throw .quota }
        guard self.channels.values[index].member(user) == nil else { return }
        self.admit(user, .member, to: channel, by: inviter.user, key: nil, &effects)
        self.keepChange(.memberAdded, in: index, by: inviter.user, user: user, &effects)
    }
}
