import ChatMachine
import ChatModel
import ClientProtocol

extension MessageDraft {
    /// The command that carries the draft out. The client id is the key; without one `key` is, if there is one.
    package func command(by actor: Principal, key: String? = nil) -> PostMessage {
        let key = (self.content.clientID ?? key).map {
            IdempotencyKey(user: actor.user, key: $0, fingerprint: self.fingerprint)
        }
        return PostMessage(self.channel, self.content, by: actor, key)
    }
}
