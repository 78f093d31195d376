import ChatModel
import ClusterModel

// Messages that a channel keeps in sight.

extension ShardMachine {
    /// Pinned messages of a channel.
    static let pinsMax = 100
    /// How often a message can be pinned and unpinned: each time writes its text into the log.
    static let pinEventsMax = 1000

    mutating func pin(
        _ message: MessageID, _ snapshot: MessageSnapshot, _ actor: Principal, _ key: IdempotencyKey?,
        _ effects: inout ApplyEffects
    ) throws(Refusal) -> MessageView { try self.setPinned(true, message, snapshot, actor, key, as: .pin, &effects) }

    mutating func unpin(
        _ message: MessageID, _ snapshot: MessageSnapshot, _ actor: Principal, _ key: IdempotencyKey?,
        _ effects: inout ApplyEffects
    ) throws(Refusal) -> MessageView { try self.setPinned(false, message, snapshot, actor, key, as: .unpin, &effects) }

    private mutating func setPinned(
        _ isPinned: Bool, _ message: MessageID, _ snapshot: MessageSnapshot, _ actor: Principal, _ key: IdempotencyKey?,
        as kind: CommandKind, _ effects: inout ApplyEffects
    ) throws(Refusal) -> MessageView {
        let key = try self.recall(key, as: kind, in: message.channel)
        if key.earlier != nil {
            guard let found = self.find(message) else { throw .notFound }
            return self.view(found, snapshot.content, editedAt: snapshot.editedAt)
        }
        guard let found = self.find(message, for: actor), !found.mark.isDeleted else { throw .notFound }
        let access = self.access(of: actor, in: found.index)
        try access.ignoringArchive.check(.pin)
        var state = self.state(of: message.seq, in: found.index)
        guard snapshot.version == state.edits.last ?? 0 else { throw .conflict }
        guard isPinned != (state.pinnedAt != nil) else {
            return self.view(found, snapshot.content, editedAt: snapshot.editedAt)
        }
        try access.check(.pin)
        guard !self.channels.values[found.index].isFull else { throw .quota }
        if isPinned {
            // What is pinned can always be unpinned, so the last of its events is left for that.
            guard self.channels.values[found.index].content.pinCount < Self.pinsMax,
                state.pins.count < Self.pinEventsMax
            else { throw .quota }
        }
        state.pinnedAt = isPinned ? self.clock : nil
        state.pins.append(self.nextSeq(in: found.index))
        self.put(state, of: message.seq, in: found.index, &effects)
        let view = self.view(found, self.withoutDeletedFiles(snapshot.content), editedAt: snapshot.editedAt)
        self.emitKeyed(
            isPinned ? .messagePinned(view) : .messageUnpinned(view), in: found.index, by: actor.user, key: key.stored,
            &effects)
        return view
    }

    func pinsAnswer(_ channel: ChannelID, _ viewer: Principal) throws(Refusal) -> QueryOutcome<ListPins.Answer> {
        guard let entry = self.channels[channel], entry.isVisible(to: viewer) else {
            throw .notFound
        }
        let seqs = entry.content.pins
        guard !seqs.isEmpty else { return .answer(([], head: entry.record.seq)) }
        return .needsHistory(.views(channel, seqs: seqs, head: entry.record.seq))
    }
}
