import ChatModel
import ClusterModel

/// The changes of a channel before a seq, newest first. Since data version 5.
package struct ListChannelChanges: ChannelQuery {
    package static let kind = QueryKind.channelChanges
    package static var result: AnswerCase<[ChannelChange]> { .list() }

    package let channel: ChannelID
    package let viewer: Principal
    package let before: UInt64
    package let limit: UInt32

    package init(_ channel: ChannelID, viewer: Principal, before: UInt64, limit: UInt32) {
        self.channel = channel
        self.viewer = viewer
        self.before = before
        self.limit = limit
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.channel)
        writer.write(self.viewer)
        writer.writeVariable(self.before)
        writer.write(self.limit)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.channel = try reader.read()
        self.viewer = try reader.read()
        self.before = try reader.readVariable()
        self.limit = try reader.read()
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<[ChannelChange]> {
        guard let entry = machine.channels[self.channel], entry.isVisible(to: self.viewer) else { throw .notFound }
        // The viewer's right may end after the head.
        let end = min(self.before, entry.record.seq + 1)
        let page = ItemPage(
            kind: .channelChange, from: ItemKey.of(MessageID(channel: self.channel, seq: 0)),
            to: ItemKey.of(MessageID(channel: self.channel, seq: end)), limit: ShardMachine.page(self.limit),
            isDescending: true)
        return .needsHistory(.items(page, as: .channelChanges))
    }
}

extension ShardMachine {
    /// Stores what the channel's last event has changed. The row is on disk only, and retention removes it with the event.
    mutating func keepChange(
        _ kind: ChannelChange.Kind, in index: ChannelPlace, by actor: UserID, user: UserID? = nil, text: String = "",
        previous: String = "", _ effects: inout ApplyEffects
    ) {
        guard self.rules >= .fifth else { return }
        let record = self.channels.values[index].record
        // People come and go in public channels all day.
        guard user != actor || record.type != .public else { return }
        let change = ChannelChange(
            kind, seq: record.seq, at: self.clock, actor: actor, user: user, text: text, previous: previous)
        let key = ItemKey.of(MessageID(channel: record.id, seq: record.seq)) + kind.tagBytes
        self.record(.keep(.channelChange, key: key, value: change.encoded), &effects)
    }
}
