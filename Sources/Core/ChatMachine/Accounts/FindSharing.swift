import ChatModel
import ClusterModel

/// Which of these people are in one of these channels (all of one shard) together with the viewer.
package struct FindSharing: Query {
    package static let kind = QueryKind.sharing
    package static var result: AnswerCase<[UserID]> { .users }

    package let channels: [ChannelID]
    package let users: [UserID]
    package let viewer: Principal

    package init(_ channels: [ChannelID], _ users: [UserID], viewer: Principal) {
        self.channels = channels
        self.users = users
        self.viewer = viewer
    }

    /// All of one shard, by contract; an empty list has no place and is answered by the caller.
    package var shardKey: ShardKey { self.channels.first.map { .channel($0) } ?? .directory }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.channels)
        writer.write(self.users)
        writer.write(self.viewer)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.channels = try reader.readArray(bytesEach: 16)
        self.users = try reader.readArray(bytesEach: 16)
        self.viewer = try reader.read()
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<[UserID]> {
        try machine.sharingAnswer(self.channels, self.users, self.viewer)
    }
}
