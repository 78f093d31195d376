import ChatMachine
import ChatModel
import ClusterModel

// What people do to earlier messages. On most nodes these are on disk by then, and the replicas must still agree.

extension NodeWorld {
    func actOnHistory(of channel: ChannelID, _ actor: Principal, _ done: @escaping () -> Void) {
        let head: Int = max(1, Int(self.oracle.channels[channel]?.head ?? 0))
        // Half of the time one of the first, so that threads and reactions gather.
        let seq: UInt64 = UInt64(self.chance.number(1...(self.chance.percent(50) ? min(head, 12) : head)))
        let command: any Command = self.change(of: MessageID(channel: channel, seq: seq), head: UInt64(head), by: actor)
        ClientRequest(self, command) { _ in done() }.begin()
    }

    private func change(of message: MessageID, head: UInt64, by actor: Principal) -> any Command {
        self.texts += 1
        let text: String = "message \(self.texts)"
        let key = IdempotencyKey(user: actor.user, key: text, fingerprint: UInt64(self.texts))
        let snapshot = MessageSnapshot(
            content: MessageContent(text: "before", clientID: nil, thread: nil), editedAt: nil, version: 0)
        switch self.chance.number(0...11) {
        case 0, 1: return React(message, emoji: self.chance.percent(50) ? "👍" : "🎉", by: actor, key)
        case 2: return Unreact(message, emoji: "👍", by: actor, key)
        case 3: return DeleteMessage(message, asModerator: false, by: actor, key)
        case 4: return Pin(message, snapshot, by: actor, key)
        case 5: return FollowThread(message, isFollowing: self.chance.percent(70), by: actor)
        case 6: return ReadThread(message, seq: head, by: actor)
        case 7: return ReadChannel(message.channel, seq: message.seq, by: actor)
        case 8: return MarkChannelUnread(message.channel, from: message.seq, mentions: [], by: actor)
        default:
            return PostMessage(
                message.channel, MessageContent(text: text, clientID: nil, thread: message), by: actor, key)
        }
    }
}
