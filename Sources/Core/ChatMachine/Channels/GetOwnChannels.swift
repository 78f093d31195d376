import ChatModel
import ClusterModel

/// As `GetChannels`, and which threads that the viewer follows there have unread replies: what a client begins with, in one
/// read of each shard.
package struct GetOwnChannels: Query {
    package static let kind = QueryKind.ownChannels
    package static var result: AnswerCase<(channels: [ChannelView], unreadThreads: [MessageID])> { .ownChannels }
    /// The badge shows no greater number, so further threads are left out.
    package static let unreadThreadsMax = 200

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

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<Answer> {
        let unread = machine.unreadThreads(in: self.channels, by: self.viewer, limit: Self.unreadThreadsMax)
        return .answer((self.channels.compactMap { machine.view(of: $0, for: self.viewer) }, unread))
    }
}
