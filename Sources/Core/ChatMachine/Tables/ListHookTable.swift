import ChatModel
import ClusterModel

/// One shard's incoming webhooks, by name, for an administrator. Those of private channels that the viewer is not in
/// are only counted. Since data version 5.
package struct ListHookTable: Query {
    package static let kind = QueryKind.hookTable
    package static var result: AnswerCase<TablePage<HookRow>> { .value() }

    package let shard: ShardID
    package let range: TableRange
    package let viewer: Principal
    package var shardKey: ShardKey { .shard(self.shard) }

    package init(_ shard: ShardID, _ range: TableRange, viewer: Principal) {
        self.shard = shard
        self.range = range
        self.viewer = viewer
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.shard)
        writer.write(self.range)
        writer.write(self.viewer)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(try reader.read(), try reader.read(), viewer: try reader.read())
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<Answer> {
        guard self.viewer.role == .admin else { throw .forbidden }
        var selection = TableSelection(self.range)
        var rows: [HookID: HookRow] = [:]
        var hidden: UInt64 = 0
        for (channel, hooks) in machine.hooks {
            guard let entry = machine.channels[channel], entry.isVisible(to: self.viewer) else {
                hidden += UInt64(hooks.count)
                continue
            }
            for hook in hooks {
                rows[hook.id] = HookRow(hook: hook, channel: entry.record)
                selection.offer(TablePosition(text: hook.name, hook.id))
            }
        }
        return .answer(selection.page(counts: [UInt64(rows.count), hidden]) { rows[$0.rowID()] })
    }
}

package struct HookRow: Hashable, Sendable {
    package let hook: HookRecord
    package let channel: ChannelRecord
}

extension HookRow: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.hook)
        writer.write(self.channel)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(hook: try reader.read(), channel: try reader.read())
    }
}

extension TablePage where Row == HookRow {
    package var visibleCount: UInt64 { self.count(at: 0) }
    package var hiddenCount: UInt64 { self.count(at: 1) }
}
