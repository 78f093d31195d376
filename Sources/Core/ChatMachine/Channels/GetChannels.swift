import ChatModel
import ClusterModel

/// Several channels of one shard at once; those that the viewer may not see are left out.
package struct GetChannels: Query {
    package static let kind = QueryKind.channels
    package static var result: AnswerCase<[ChannelView]> { .channels }

    package let channels: [ChannelID]
    package let viewer: Principal

    package init(_ channels: [ChannelID], viewer: Principal) {
        self.channels = channels
        self.viewer = viewer
    }

    /// All of one shard, by contract; an empty list has no place and is answered by the caller.
    package var shardKey: ShardKey { self.channels.first.map { .channel($0) } ?? .directory }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.channels)
        writer.write(self.viewer)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.channels = try reader.readArray(bytesEach: 16)
        self.viewer = try reader.read()
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<[ChannelView]> {
        return .answer(self.channels.compactMap { machine.view(of: $0, for: self.viewer) })
    }
}
