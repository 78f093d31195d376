import ChatModel
import ClusterModel

// Whom an event names as its actor when the person concerned did not act.

extension ShardMachine {
    /// Earlier versions named the person.
    func actor(_ cause: EventCause, for user: UserID) -> UserID { self.rules >= .fifth ? cause.actor : user }

    /// A node takes a bot's rights away in the bot's own name, and has no session of it.
    func actor(_ principal: Principal, changing member: UserID) -> UserID {
        let isImposed = principal.user == member && principal == Principal(member, as: principal.role)
        return isImposed ? self.actor(.botOwner, for: member) : principal.user
    }
}
