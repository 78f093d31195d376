import ChatModel
import ClusterModel

/// What each of a shard's holds covers and keeps there. The gateway checks that an administrator asks. Since data version 5.
package struct GetHoldUsage: Query {
    package static let kind = QueryKind.holdUsage
    package static var result: AnswerCase<[HoldUsage]> { .list() }

    package let shard: ShardID

    package init(in shard: ShardID) {
        self.shard = shard
    }

    package var shardKey: ShardKey { .shard(self.shard) }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.shard)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.shard = try reader.read()
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<Answer> {
        var request = HoldUsageRequest()
        for (hold, copy) in machine.holds.copies.sorted(by: { $0.key < $1.key }) {
            var usage = HoldUsage(hold: hold)
            let named = copy.scope.channels.filter { machine.holds.links[$0] == nil }
            let count =
                copy.scope.coversEverything
                ? machine.channels.values.count { !$0.isDeleted }
                : (named + machine.holds.links.keys).count { machine.covers(hold, $0) }
            usage.channels = UInt64(count)
            for (channel, content) in machine.holds.content where machine.covers(hold, channel) {
                usage.keptBytes += content.fileBytes
                request.places[channel, default: []].append(request.usage.count)
            }
            request.usage.append(usage)
        }
        guard !request.places.isEmpty else { return .answer(request.usage) }
        let page = ItemPage(kind: .heldSize, from: [], to: ItemKey.end(of: []), limit: .max, isDescending: false)
        return .needsHistory(.items(page, as: .holdUsage(request)))
    }
}
