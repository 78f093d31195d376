import ChatModel
import ClusterModel

/// The channels of a shard that a hold covers, sorted by id. The gateway checks that an administrator asks.
/// Since data version 5.
package struct ListHeldChannels: Query {
    package static let kind = QueryKind.heldChannels
    package static var result: AnswerCase<[HeldChannel]> { .list() }

    package let hold: HoldID
    package let shard: ShardID
    package let after: ChannelID?
    package let limit: UInt32

    package init(_ hold: HoldID, in shard: ShardID, after: ChannelID?, limit: UInt32) {
        self.hold = hold
        self.shard = shard
        self.after = after
        self.limit = limit
    }

    package var shardKey: ShardKey { .shard(self.shard) }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.hold)
        writer.write(self.shard)
        writer.write(self.after)
        writer.write(self.limit)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.hold = try reader.read()
        self.shard = try reader.read()
        self.after = try reader.readOptional()
        self.limit = try reader.read()
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<Answer> {
        guard machine.holds.copies[self.hold] != nil else { throw .notFound }
        let ids = machine.channels.keys.filter { id in
            (self.after.map { id > $0 } ?? true) && machine.covers(self.hold, id)
        }
        var page: [HeldChannel] = []
        var people = 0
        // The people count too, so that the page fits into a message between nodes.
        for id in ids.sorted().prefix(ShardMachine.page(self.limit)) where people < ShardMachine.pageMax {
            guard case .answer(.channelViews(let views)) = try GetExportPart.channel(id).answer(from: machine) else {
                throw .notFound
            }
            let held = machine.holds.content[id]?.people ?? []
            page += views.map { HeldChannel(view: $0, people: held) }
            people += held.count
        }
        return .answer(page)
    }
}
