import ChatModel
import ClusterModel

// The commands that a shard refuses while their author is suspended. Leaving a channel and giving up a role or a webhook
// are not among them, because the server does that in the name of a suspended bot.

extension KeyedCommand {
    package var author: UserID? { self.actor.user }
}

extension SetChannelRole {
    package var author: UserID? { self.role == .member && self.user == self.actor.user ? nil : self.actor.user }
}

extension ChangeMember {
    package var author: UserID? { !self.isMember && self.user == self.actor.user ? nil : self.actor.user }
}

extension ChangeForMember {
    package var author: UserID? { self.bot }
}

extension CreateChannelWithRights {
    package var author: UserID? { self.creation.actor.user }
}

extension CreateNamedChannel {
    package var author: UserID? { self.actor.user }
}

extension OpenDirect {
    package var author: UserID? { self.actor.user }
}

extension JoinChannel {
    package var author: UserID? { self.actor.user }
}

extension AddMember {
    package var author: UserID? { self.actor.user }
}

extension SetBookmark {
    package var author: UserID? { self.actor.user }
}

extension DeleteChannel {
    package var author: UserID? { self.actor.user }
}

extension FlagMessage {
    package var author: UserID? { self.actor.user }
}

extension PutHook {
    package var author: UserID? { self.actor.user }
}

extension CreateFile {
    package var author: UserID? { self.actor.user }
}

extension PutFilePiece {
    package var author: UserID? { self.actor.user }
}

extension CompleteFile {
    package var author: UserID? { self.actor.user }
}

extension RemovePostedFile {
    package var author: UserID? { self.actor.user }
}

extension JoinCall {
    package var author: UserID? { self.actor.user }
}

extension RingCall {
    package var author: UserID? { self.actor.user }
}

extension ScheduleMessage {
    package var author: UserID? { self.actor.user }
}
