import ChatModel
import ClusterModel

// What the receivers of outgoing webhooks answer in the channel.

extension ShardMachine {
    /// Once for each event, however often it was delivered: an answer to an event whose key could be forgotten comes too
    /// late.
    mutating func post(
        _ content: MessageContent, ofHook id: HookID, answering event: MessageID, _ effects: inout ApplyEffects
    ) throws(Refusal) -> DurableEvent {
        let (place, isPresent) = self.hookQueues.place(of: id, by: \.hook.id)
        guard isPresent, self.hookQueues[place].hook.postsAnswers,
            !self.isSuspended(self.hookQueues[place].hook.createdBy),
            let index = self.channels.index(forKey: event.channel), self.isHeard(index, by: place)
        else { throw .notFound }
        let key = IdempotencyKey(user: id.author, key: "answer \(event.seq)", fingerprint: 0)
        let stored = key.stored(in: event.channel)
        if let earlier = self.messageKeys[stored] {
            return DurableEvent(
                channel: event.channel, seq: earlier.seq, at: earlier.at, actor: id.author,
                body: .messageCreated(content))
        }
        guard let at = self.time(of: event), at > self.keysForgottenThrough else { throw .conflict }
        guard self.channels.values[index].record.archivedAt == nil else { throw .channelArchived }
        guard !self.channels.values[index].isFull else { throw .quota }
        guard !self.isCongested else { throw .congested }
        var content = content
        if let root = content.thread, !self.mayBeAnswered(root.seq, in: index) { content.thread = nil }
        let author = Principal(user: id.author, role: .member, session: SessionID(high: 0, low: 0))
        return self.postAddressed(content, in: index, author, stored, &effects)
    }

    /// Whether the event is the message of an outgoing webhook. Nobody's answer to it is posted, or two receivers could
    /// answer each other for ever.
    package func isHookAnswer(_ event: DurableEvent) -> Bool {
        self.hookQueues.place(of: HookID(high: event.actor.high, low: event.actor.low), by: \.hook.id).isPresent
    }
}
