import ChatModel
import ClusterModel

/// What a channel's events say about the deletions, edits, pins and replies of some of its messages.
///
/// It replaces rows that an operator has given up, so that no deleted message and no earlier text comes back. It may differ
/// from what the rules had written, so it is never used to repair a replica.
package struct RebuiltMessages: Sendable {
    private let ranges: [ClosedRange<UInt64>]
    /// All three are by the message's seq.
    package private(set) var states: [UInt64: MessageStateRecord] = [:]
    package private(set) var threads: [UInt64: ThreadSummary] = [:]
    package private(set) var texts: [UInt64: MessageSnapshot] = [:]

    package init(in ranges: [ClosedRange<UInt64>]) { self.ranges = ranges }

    /// Takes the channel's events in their order.
    package mutating func take(_ event: DurableEvent) {
        switch event.body {
        case .messageCreated(let content) where content.isErased:
            // The event of its deletion may be lost too.
            if self.wants(event.seq) { self.states[event.seq] = MessageStateRecord(deletedAt: event.at) }
        case .messageCreated(let content):
            if let root = content.thread?.seq, self.wants(root) { self.count(event, asReplyTo: root) }
        case .messageEdited(let view) where self.wants(view.id.seq) && !view.content.isErased:
            self.states[view.id.seq, default: MessageStateRecord()].edits.append(event.seq)
            self.states[view.id.seq]?.isBroadcast = view.content.broadcast == .channel
            self.texts[view.id.seq] = MessageSnapshot(
                content: view.content, editedAt: view.editedAt, version: event.seq)
        case .messagePinned(let view) where self.wants(view.id.seq),
            .messageUnpinned(let view) where self.wants(view.id.seq):
            self.states[view.id.seq, default: MessageStateRecord()].pins.append(event.seq)
            self.states[view.id.seq]?.pinnedAt = view.content.isErased ? nil : view.pinnedAt
        case .messageDeleted(let view) where self.wants(view.id.seq):
            self.states[view.id.seq] = MessageStateRecord(deletedAt: event.at, deletedBy: event.actor)
            self.texts[view.id.seq] = nil
        default: break
        }
    }

    private func wants(_ seq: UInt64) -> Bool { self.ranges.contains { $0.contains(seq) } }

    private mutating func count(_ reply: DurableEvent, asReplyTo root: UInt64) {
        var thread: ThreadSummary =
            self.threads[root] ?? ThreadSummary(root: root, replyCount: 0, lastReplyAt: nil, participants: [])
        thread.replyCount += 1
        thread.lastReplyAt = reply.at
        if thread.participants.count < ShardMachine.participantsMax, !thread.participants.contains(reply.actor) {
            thread.participants.append(reply.actor)
        }
        self.threads[root] = thread
    }
}
