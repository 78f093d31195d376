import ChatModel
import ClusterModel

/// The threads that the viewer follows in these channels, all of one shard, newest activity first; and how many of them,
/// on all pages, have unread replies.
package struct ListThreads: Query {
    package static let kind = QueryKind.followedThreads
    package static var result: AnswerCase<(threads: [FollowedThread], unread: UInt32)> { .followedThreads }

    package let channels: [ChannelID]
    package let viewer: Principal
    package let isUnreadOnly: Bool
    /// Only threads that stand behind this place.
    package let before: ThreadPlace?
    package let limit: UInt32

    package init(
        _ channels: [ChannelID], viewer: Principal, isUnreadOnly: Bool = false, before: ThreadPlace? = nil,
        limit: UInt32
    ) {
        self.channels = channels
        self.viewer = viewer
        self.isUnreadOnly = isUnreadOnly
        self.before = before
        self.limit = limit
    }

    /// All of one shard, by contract; an empty list has no place and is answered by the caller.
    package var shardKey: ShardKey { self.channels.first.map { .channel($0) } ?? .directory }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.channels)
        writer.write(self.viewer)
        writer.write(self.isUnreadOnly)
        writer.write(self.before)
        writer.write(self.limit)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.channels = try reader.readArray(bytesEach: 16)
        self.viewer = try reader.read()
        self.isUnreadOnly = try reader.read()
        self.before = try reader.readOptional()
        self.limit = try reader.read()
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<Answer> {
        .answer(
            machine.followedThreads(
                in: self.channels, by: self.viewer, isUnreadOnly: self.isUnreadOnly, before: self.before,
                limit: ShardMachine.page(self.limit)))
    }
}
