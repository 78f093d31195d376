import ChatModel
import ClusterModel

/// Reads channels for an export, without a viewer. The gateway checks that an administrator asks, and that the export
/// is in the audit log. Since data version 4.
package enum GetExportPart: Query {
    /// Sorted by id. Answers with `channelViews`, as does `channel`.
    case channels(ShardID, after: ChannelID?, limit: UInt32)
    case channel(ChannelID)
    /// Sorted by user. Answers with `members`.
    case members(ChannelID, after: UserID?, limit: UInt32)
    /// Oldest first. Answers with `views`.
    case messages(ChannelID, after: UInt64, limit: UInt32)
    /// With all users. Answers with `reactions`.
    case reactions(MessageID)
    /// What one event changed about its channel. Answers as `ListChannelChanges` does. Since data version 5.
    case changes(MessageID)

    package static let kind = QueryKind.exportPart
    package static var result: AnswerCase<QueryAnswer> { AnswerCase(wrap: { $0 }, unwrap: { $0 }) }

    package var shardKey: ShardKey {
        switch self {
        case .channels(let shard, _, _): .shard(shard)
        case .channel(let channel), .members(let channel, _, _), .messages(let channel, _, _): .channel(channel)
        case .reactions(let message), .changes(let message): .channel(message.channel)
        }
    }

    private enum Part: UInt16, ByteCoded {
        case channels = 1
        case channel = 2
        case members = 3
        case messages = 4
        case reactions = 5
        case changes = 6
        static var wireName: StaticStringName { "ExportPart" }
    }

    package func encode(into writer: inout ByteWriter) {
        switch self {
        case .channels(let shard, let after, let limit):
            writer.write(Part.channels)
            writer.write(shard)
            writer.write(after)
            writer.write(limit)
        case .channel(let channel):
            writer.write(Part.channel)
            writer.write(channel)
        case .members(let channel, let after, let limit):
            writer.write(Part.members)
            writer.write(channel)
            writer.write(after)
            writer.write(limit)
        case .messages(let channel, let after, let limit):
            writer.write(Part.messages)
            writer.write(channel)
            writer.writeVariable(after)
            writer.write(limit)
        case .reactions(let message):
            writer.write(Part.reactions)
            writer.write(message)
        case .changes(let event):
            writer.write(Part.changes)
            writer.write(event)
        }
    }

    package init(from reader: inout ByteReader) throws(WireError) {
        switch try reader.read(Part.self) {
        case .channels: self = .channels(try reader.read(), after: try reader.readOptional(), limit: try reader.read())
        case .channel: self = .channel(try reader.read())
        case .members: self = .members(try reader.read(), after: try reader.readOptional(), limit: try reader.read())
        case .messages: self = .messages(try reader.read(), after: try reader.readVariable(), limit: try reader.read())
        case .reactions: self = .reactions(try reader.read())
        case .changes: self = .changes(try reader.read())
        }
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<QueryAnswer> {
        func entry(_ id: ChannelID) throws(Refusal) -> ChannelEntry {
            guard let entry = machine.channels[id], !entry.isDeleted else { throw .notFound }
            return entry
        }
        func view(_ entry: ChannelEntry) -> ChannelView {
            ChannelView(state: ChannelState(channel: entry.record, member: nil), extra: entry.extra, counts: nil)
        }
        switch self {
        case .channels(_, let after, let limit):
            let existing = machine.channels.compactMap { $0.value.isDeleted ? nil : $0.key }
            let ids = existing.filter { id in after.map { id > $0 } ?? true }.sorted()
            let entries = ids.prefix(ShardMachine.page(limit)).compactMap { machine.channels[$0] }
            return .answer(.channelViews(entries.map(view)))
        case .channel(let id):
            return .answer(.channelViews([view(try entry(id))]))
        case .members(let id, let after, let limit):
            let members = try entry(id).members.elements(after: after)
            return .answer(.members(Array(members.prefix(ShardMachine.page(limit)))))
        case .messages(let id, let after, let limit):
            let index = try entry(id).index
            return .needsHistory(
                index.request(of: id, .after(after), limit: ShardMachine.page(limit), head: index.head))
        case .reactions(let message):
            let reactions = try entry(message.channel).content.reactions(to: message.seq)
            return .answer(.reactions(reactions.views(usersMax: .max, machine.emojiNames)))
        case .changes(let event):
            guard event.seq <= (try entry(event.channel)).record.seq else { throw .notFound }
            let page = ItemPage(
                kind: .channelChange, from: ItemKey.of(event),
                to: ItemKey.of(MessageID(channel: event.channel, seq: event.seq + 1)),
                limit: ShardMachine.pageMax, isDescending: false)
            return .needsHistory(.items(page, as: .channelChanges))
        }
    }
}
